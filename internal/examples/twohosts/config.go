package main

import (
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/store"

	"github.com/clusterlink-go/clusterlink/link"
)

// Secrets come from the environment, because every user of a machine can read the arguments of a process.
const (
	urlVariable      = "TWOHOSTS_POSTGRES"
	passwordVariable = "TWOHOSTS_PASSWORD"
	keyVariable      = "TWOHOSTS_KEY"
)

// config is what a process needs to run on PostgreSQL.
type config struct {
	clusterID                   string
	apiAddress, clustersAddress string
	postgres                    *pgxpool.Config
	password                    string
	keys                        store.Keyring // seals the passwords of links
}

// readConfig reads the arguments and the environment. Its errors omit those of the parsers, which can quote a secret.
func readConfig(args []string) (*config, error) {
	c := &config{}
	flags := flag.NewFlagSet("twohosts", flag.ExitOnError)
	flags.StringVar(&c.apiAddress, "api", freePort, "the `address` for the API, clients and health checks")
	flags.StringVar(&c.clustersAddress, "clusters", freePort, "the `address` for other clusters")
	err := flags.Parse(args)
	if err != nil || flags.NArg() != 1 {
		return nil, errors.New("usage with " + urlVariable + ": twohosts [-api ADDRESS] [-clusters ADDRESS] CLUSTER-ID")
	}
	c.clusterID = flags.Arg(0)
	if err := link.CheckClusterID(c.clusterID); err != nil {
		return nil, err
	}

	url := os.Getenv(urlVariable)
	c.postgres, err = pgxpool.ParseConfig(url)
	if err != nil || url == "" {
		return nil, fmt.Errorf("set %s to a URL like postgres://USER:PASSWORD@HOST/DATABASE; files that it names must be readable", urlVariable)
	}
	if c.postgres.ConnConfig.ConnectTimeout == 0 {
		c.postgres.ConnConfig.ConnectTimeout = 3 * time.Second // or a dead machine keeps a place in a pool for minutes
	}

	c.password = os.Getenv(passwordVariable)
	if c.password == "" {
		return nil, fmt.Errorf("set %s to the password with which other clusters log in", passwordVariable)
	}

	key, err := hex.DecodeString(os.Getenv(keyVariable))
	if err != nil || len(key) != 32 {
		return nil, fmt.Errorf("set %s to 64 hexadecimal digits, as from: openssl rand -hex 32", keyVariable)
	}
	c.keys = store.FixedKeys("1", map[string][]byte{"1": key})
	return c, nil
}
