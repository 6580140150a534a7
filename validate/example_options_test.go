package validate_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func ExampleOptions() {
	request := link.NewCreateRequest( // without bootstrap.servers and sasl.jaas.config
		"security.protocol", "SASL_SSL",
		"sasl.mechanism", "SCRAM-SHA-512",
		"acl.sync.ms", "${PERIOD}",
		"cluster.link.paused", "${file:/etc/dr.properties:paused}",
	)
	request.SourceClusterID = "east"

	printErrors := func(label string, opts validate.Options) {
		fmt.Print(label, ":")
		for _, p := range validate.Create(request, &opts) {
			if p.Severity == validate.SeverityError {
				fmt.Print(" ", p.Code)
			}
		}
		fmt.Println()
	}
	printErrors("no option", validate.Options{})
	printErrors("NameGiven", validate.Options{Name: "", NameGiven: true})
	printErrors("LocalCluster", validate.Options{LocalCluster: "east"})
	printErrors("Literal", validate.Options{Literal: true})
	printErrors("Edition", validate.Options{Edition: link.Edition{Product: link.Cloud, Type: link.Basic}})
	printErrors("SkipRemote", validate.Options{SkipRemote: true})
	printErrors("Template", validate.Options{Template: true})
	printErrors("Unknown", validate.Options{Unknown: "sasl.jaas.config"})
	// Output:
	// no option: bootstrap-missing sasl-jaas-missing value-not-number
	// NameGiven: link-name-invalid bootstrap-missing sasl-jaas-missing value-not-number
	// LocalCluster: self-link bootstrap-missing sasl-jaas-missing value-not-number
	// Literal: bootstrap-missing sasl-jaas-missing value-not-number value-not-followed
	// Edition: cluster-without-links bootstrap-missing sasl-jaas-missing value-not-number
	// SkipRemote: sasl-jaas-missing value-not-number
	// Template: bootstrap-missing sasl-jaas-missing
	// Unknown: bootstrap-missing value-not-number
}
