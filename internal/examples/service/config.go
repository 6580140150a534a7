package main

import (
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"net"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

type config struct {
	cluster, listen, dir string
	// processes has the address of a process for each bootstrap address that links may use.
	processes map[string]string

	key       []byte            // seals the secrets of links
	token     string            // is the same for all clusters
	passwords map[string]string // by the name of the user
}

const usage = `service keeps the cluster links of one cluster. It needs these variables:

  SERVICE_KEY    64 hexadecimal digits, which seal the secrets of links; the same at each start
  SERVICE_TOKEN  a secret by which the clusters know each other
  SERVICE_USERS  the users of the API, as NAME:PASSWORD,NAME:PASSWORD; only oncall may delete a link

`

// readConfig reads the flags, and the secrets from the environment.
func readConfig(flags *flag.FlagSet, args []string, getenv func(string) string) (*config, error) {
	c := &config{processes: map[string]string{}, passwords: map[string]string{}}
	flags.StringVar(&c.cluster, "cluster", "", "the `id` of this cluster")
	flags.StringVar(&c.listen, "listen", "127.0.0.1:8091", "the `address` for the API and for other clusters")
	flags.StringVar(&c.dir, "dir", ".", "the `directory` for the files ID.db and ID.audit")
	flags.Func("peer", "`BOOTSTRAP=ADDRESS`: the process at ADDRESS answers for that bootstrap server; repeat it for each", c.addProcess)
	flags.Usage = func() {
		fmt.Fprint(flags.Output(), usage)
		flags.PrintDefaults()
	}
	if err := flags.Parse(args); err != nil {
		return nil, err
	}

	if flags.NArg() > 0 {
		return nil, fmt.Errorf("remove the argument %q: there are only flags", flags.Arg(0))
	}
	if err := link.CheckClusterID(c.cluster); err != nil {
		return nil, fmt.Errorf("set -cluster to the id of this cluster: %w", err)
	}
	return c, c.readSecrets(getenv)
}

func (c *config) addProcess(value string) error {
	bootstrap, address, _ := strings.Cut(value, "=")
	if _, _, err := net.SplitHostPort(address); err != nil || bootstrap == "" {
		return errors.New("write it as west.example.com:9092=127.0.0.1:8092")
	}
	c.processes[bootstrap] = address
	return nil
}

func (c *config) readSecrets(getenv func(string) string) error {
	key, err := hex.DecodeString(getenv("SERVICE_KEY"))
	if err != nil || len(key) != 32 { // the error would show a part of the key
		return errors.New("set SERVICE_KEY to 64 hexadecimal digits, such as the output of: openssl rand -hex 32")
	}
	c.key = key

	c.token = getenv("SERVICE_TOKEN")
	if c.token == "" {
		return errors.New("set SERVICE_TOKEN to a secret that all clusters share")
	}

	for user := range strings.SplitSeq(getenv("SERVICE_USERS"), ",") {
		name, password, _ := strings.Cut(user, ":")
		if name == "" || password == "" {
			return errors.New("set SERVICE_USERS to NAME:PASSWORD,NAME:PASSWORD")
		}
		c.passwords[name] = password
	}
	return nil
}
