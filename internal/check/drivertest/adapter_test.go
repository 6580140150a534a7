package drivertest

import (
	"errors"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/link"
)

// The adapters of fsm/work and of the simulated clusters share this file.

const (
	dr     = "dr"
	orders = "orders"
	prefix = "other."
)

var sides = [...]script.Half{script.Left, script.Right}

// settings has the value of each of the [script.Settings].
type settings map[string]bool

func initialSettings() settings {
	s := settings{}
	for _, setting := range script.Settings() {
		s[setting.Name] = setting.On
	}
	return s
}

func (s settings) linkConfigs() []link.Config {
	configs := []string{"link.mode", "DESTINATION"}
	if s["bidirectional"] {
		configs = []string{"link.mode", "BIDIRECTIONAL"}
	}
	if s["prefix"] {
		configs = append(configs, "cluster.link.prefix", prefix)
	}
	return link.NewCreateRequest(configs...).Configs
}

// topic returns the name of a side's topic.
func (s settings) topic(at script.Half) string {
	if s["prefix"] && at == script.Right {
		return prefix + orders
	}
	return orders
}

// rejection returns the code if a state machine has rejected a request, and otherwise the error.
func rejection(err error) (link.Code, error) {
	if rejected, ok := errors.AsType[*fsm.TransitionError](err); ok {
		return rejected.Code, nil
	}
	return "", err
}
