package validatetest_test

import (
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// printingT stands for the *testing.T of your test.
type printingT struct{}

func (printingT) Helper() {}

func (printingT) Errorf(format string, args ...any) { fmt.Printf(format+"\n", args...) }

// A server must reject exactly the invalid requests to create a link.
func ExampleCheckAccepts() {
	validatetest.CheckAccepts(printingT{}, func(c *validatetest.Case) (bool, error) {
		if !c.Literal || c.Act != nil || c.Other != nil || c.Alone || c.Edition != "" || c.SkipRemote || c.LinkName != nil {
			return false, errors.ErrUnsupported // not a request that this server can get
		}

		// Call your server here.
		options := &validate.Options{LocalCluster: c.LocalCluster, Literal: true}
		return validate.Create(link.DecodeCreateRequest(c.Document()), options).Err() == nil, nil
	}, &validatetest.Options{Draws: 10}) // nil draws 3000 cases
	fmt.Println("checked")
	// Output: checked
}
