package link

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Product is the product that a cluster runs on: Confluent Cloud, Confluent Platform,
// or a Kafka without cluster links, which can only be the source of one. The zero value
// means unknown; rules that depend on the product are then skipped.
type Product string

// The products that the public sources distinguish.
const (
	Cloud    Product = "cloud"
	Platform Product = "platform"
	// Kafka is Apache Kafka, MSK Amazon's service of it.
	Kafka Product = "kafka"
	MSK   Product = "msk"
)

// ClusterType is the type of a cluster in Confluent Cloud. It decides whether the cluster can
// have links of its own. The zero value means unknown.
type ClusterType string

// The cluster types of Confluent Cloud.
const (
	Basic      ClusterType = "basic"
	Standard   ClusterType = "standard"
	Enterprise ClusterType = "enterprise"
	Dedicated  ClusterType = "dedicated"
	Freight    ClusterType = "freight"
)

// Edition is a product with the release of Confluent Platform or Apache Kafka, or the cluster type of
// Confluent Cloud, if they are known. Major is 0 for an unknown release. The zero Edition means unknown.
// It is a comparable value.
type Edition struct {
	Product Product
	Type    ClusterType
	Major   int
	Minor   int
}

// ParseEdition reads "cloud", "cloud:TYPE", "platform", "platform:X.Y", "kafka", "kafka:X.Y" or "msk"; the
// empty string is the unknown edition. It does not check whether such a release exists.
func ParseEdition(s string) (Edition, error) {
	product, detail, detailed := strings.Cut(s, ":")
	e := Edition{Product: Product(product)}
	want := "cloud, cloud:TYPE, platform, platform:X.Y, kafka, kafka:X.Y or msk"
	switch {
	case !detailed && slices.Contains([]Product{"", Cloud, Platform, Kafka, MSK}, e.Product):
		return e, nil
	case detailed && e.Product == Cloud:
		e.Type = ClusterType(detail)
		if slices.Contains([]ClusterType{Basic, Standard, Enterprise, Dedicated, Freight}, e.Type) {
			return e, nil
		}
		want = "cloud:basic, standard, enterprise, dedicated or freight"
	case detailed && (e.Product == Platform || e.Product == Kafka):
		major, minor, _ := strings.Cut(detail, ".")
		var err1, err2 error
		e.Major, err1 = strconv.Atoi(major)
		e.Minor, err2 = strconv.Atoi(minor)
		if err1 == nil && err2 == nil && e.Major > 0 && e.Minor >= 0 {
			return e, nil
		}
		want = "a release like " + map[Product]string{Platform: "platform:7.5", Kafka: "kafka:4.5"}[e.Product]
	}
	return Edition{}, fmt.Errorf("link: edition %q: want %s", s, want)
}

// Before reports whether e is a release older than major.minor. It is false if e has no known
// release.
func (e Edition) Before(major, minor int) bool {
	return e.Major > 0 && (e.Major < major || e.Major == major && e.Minor < minor)
}

// String returns the form that [ParseEdition] reads.
func (e Edition) String() string {
	if e.Major > 0 {
		return fmt.Sprintf("%s:%d.%d", e.Product, e.Major, e.Minor)
	}
	if e.Type != "" {
		return string(e.Product) + ":" + string(e.Type)
	}
	return string(e.Product)
}
