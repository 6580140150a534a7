package bench

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"io"

	"github.com/clusterlink-go/clusterlink/internal/bench/ogenbody"
	"github.com/getkin/kin-openapi/openapi3"
	"github.com/go-faster/jx"
	"github.com/go-playground/validator/v10"
)

// rival is another library's way to decode the body of a request to create a link. None checks a rule.
type rival struct {
	name  string
	check func(body []byte) error
}

// shapeRivals check the shape of a body, as the decoder of package link does. Each reuses what it can between bodies.
func shapeRivals() []rival {
	return []rival{{"ogen", byOgen()}, {"go-playground", byPlayground()}, {"kin-openapi", byKinOpenAPI()}}
}

// plainDecoders reject unknown fields and wrong types, but no missing field.
var plainDecoders = []rival{{"encoding-json-strict", decodeStrict}, {"json-v2", decodeV2}}

var errTrailingData = errors.New("bench: something follows the value")

// taggedBody has the tags for encoding/json and go-playground/validator.
type taggedBody struct {
	SourceClusterID      *string `json:"source_cluster_id"`
	DestinationClusterID *string `json:"destination_cluster_id"`
	RemoteClusterID      *string `json:"remote_cluster_id"`
	ClusterLinkID        *string `json:"cluster_link_id"`
	Configs              []struct {
		Name  *string `json:"name" validate:"required"`
		Value *string `json:"value"`
	} `json:"configs" validate:"dive"`
}

func decodeStrict(body []byte) error {
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	if err := d.Decode(new(taggedBody)); err != nil {
		return err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return errTrailingData
	}
	return nil
}

func decodeV2(body []byte) error {
	return jsonv2.Unmarshal(body, new(taggedBody), jsonv2.RejectUnknownMembers(true))
}

// byOgen does what a server that ogen has generated does with a body.
func byOgen() func([]byte) error {
	var d jx.Decoder
	return func(body []byte) error {
		d.ResetBytes(body)
		if err := new(ogenbody.Request).Decode(&d); err != nil {
			return err
		}
		if err := d.Skip(); !errors.Is(err, io.EOF) {
			return errTrailingData
		}
		return nil
	}
}

func byPlayground() func([]byte) error {
	v := validator.New(validator.WithRequiredStructEnabled())
	return func(body []byte) error {
		var decoded taggedBody
		if err := jsonv2.Unmarshal(body, &decoded, jsonv2.RejectUnknownMembers(true)); err != nil {
			return err
		}
		return v.Struct(&decoded)
	}
}

func byKinOpenAPI() func([]byte) error {
	object := func() *openapi3.Schema { return openapi3.NewObjectSchema().WithoutAdditionalProperties() }
	text := openapi3.NewStringSchema
	config := object().WithProperty("name", text()).WithProperty("value", text().WithNullable()).WithRequired([]string{"name", "value"})
	schema := object().
		WithProperty("source_cluster_id", text()).WithProperty("destination_cluster_id", text()).
		WithProperty("remote_cluster_id", text()).WithProperty("cluster_link_id", text()).
		WithProperty("configs", openapi3.NewArraySchema().WithItems(config))

	return func(body []byte) error {
		var decoded any
		if err := jsonv2.Unmarshal(body, &decoded); err != nil {
			return err
		}
		return schema.VisitJSON(decoded)
	}
}
