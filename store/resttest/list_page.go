package resttest

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
)

// paramPageToken has the key of the last item of the previous page. So an item that comes or goes moves no other.
const paramPageToken = "page_token"

func hasPages(op link.Operation) bool {
	return op == link.OpListLinks || op == link.OpListConfigs || op == link.OpListMirrors
}

// addressOf returns the address to which a client has sent a request.
func addressOf(req *http.Request) url.URL {
	address := *req.URL
	switch {
	case req.Host == "": // it came over no network
	case req.TLS != nil:
		address.Scheme, address.Host = "https", req.Host
	default:
		address.Scheme, address.Host = "http", req.Host
	}
	return address
}

// pageOf returns the page of the list at an address that has the first items after a key.
func pageOf(whole []byte, address url.URL, after string, size int) ([]byte, error) {
	var list struct {
		Kind     string `json:"kind"`
		Metadata struct {
			Self string  `json:"self"`
			Next *string `json:"next"`
		} `json:"metadata"`
		Data []jsontext.Value `json:"data"`
	}
	if err := json.Unmarshal(whole, &list); err != nil {
		return nil, err
	}

	remaining := map[string]jsontext.Value{}
	for _, item := range list.Data {
		var names struct {
			Link   string `json:"link_name"`
			Config string `json:"name"`
			Topic  string `json:"mirror_topic_name"`
		}
		if err := json.Unmarshal(item, &names); err != nil {
			return nil, err
		}
		if key := names.Link + " " + names.Config + names.Topic; key > after {
			remaining[key] = item
		}
	}

	keys := slices.Sorted(maps.Keys(remaining))
	if len(keys) > size {
		keys = keys[:size]
		query := address.Query()
		query.Set(paramPageToken, keys[size-1])
		address.RawQuery = query.Encode()
		list.Metadata.Next = new(address.String())
	}
	list.Data = list.Data[:0]
	for _, key := range keys {
		list.Data = append(list.Data, remaining[key])
	}
	return json.Marshal(list)
}
