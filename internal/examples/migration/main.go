// Command migration moves topics from Apache Kafka into a small server with a log of its own, shows the progress, and
// compares the result with the source. Its exit code is 0 only if all topics are promoted and equal.
//
// The server is an example to copy: storage.go and partition.go have its log, and server.go gives that to a
// [host.Copier]. Package kafkasource does all the reading of Kafka. The log is in memory, and ends with the process.
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/magiconair/properties"

	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/link"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := command(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// command returns the exit code: 0 if all topics are equal, 2 for wrong arguments, and otherwise 1.
func command(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("migration", flag.ContinueOnError)
	flags.SetOutput(stderr)
	bootstrap := flags.String("bootstrap", "", "`addresses` of your Kafka, which is only read; without this and -config, a local one is started and filled")
	config := flags.String("config", "", "properties `file` with configs of the link, such as its login")
	topics := flags.String("topics", "", "`names` of the topics, separated by commas (default: all that the user may read, unless they begin with _)")
	patience := flags.Duration("patience", 2*time.Minute, "give up when no record of a backlog was copied, and no topic promoted, for this long")
	quiet := flags.Duration("quiet", 15*time.Second, "promote a topic only when its source has not grown for this long")
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		return 0
	case err != nil:
		return 2
	case flags.NArg() > 0 || *patience <= 0 || *quiet < 0:
		flags.Usage()
		return 2
	}

	m := &migration{out: stdout, patience: *patience, quiet: *quiet, topics: strings.FieldsFunc(*topics, func(r rune) bool { return r == ',' || r == ' ' })}
	var err error
	if m.request, err = readRequest(*config); err != nil {
		fmt.Fprintln(stderr, "migration:", err)
		return 2
	}

	logger := slog.New(slog.NewTextHandler(stderr, &slog.HandlerOptions{Level: slog.LevelError})) // the progress shows the reasons
	if *bootstrap == "" && *config == "" {
		m.quiet = 0 // the sample has no other producer
		err = m.runOnSample(ctx, logger)
	} else {
		err = m.run(ctx, *bootstrap, logger)
	}
	if err != nil {
		fmt.Fprintln(stderr, "migration:", err)
		return 1
	}
	return 0
}

// readRequest returns the request for a link with the configs in a file, or with none.
func readRequest(file string) (*link.CreateRequest, error) {
	if file == "" {
		return link.NewCreateRequest(), nil
	}

	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}

	// Read the file as Kafka's tools do. A value such as ${file:…} is the link's to resolve. The library does not continue a
	// line that ends in CR LF.
	loader := properties.Loader{Encoding: properties.ISO_8859_1, DisableExpansion: true}
	configs, err := loader.LoadBytes(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	var pairs []string
	for _, name := range configs.Keys() {
		pairs = append(pairs, name, configs.GetString(name, ""))
	}
	return link.NewCreateRequest(pairs...), nil
}

func (m *migration) runOnSample(ctx context.Context, logger *slog.Logger) (err error) {
	fmt.Fprintf(m.out, "Starting Apache Kafka %s; the first run downloads it with Maven.\n", kafka.Version)
	local, err := kafka.New(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, local.Close()) }()

	fmt.Fprintf(m.out, "Filling %s with compressed, deleted, transactional and compacted records.\n", local.Bootstrap())
	if err := fillSample(ctx, local.Bootstrap()); err != nil {
		return err
	}
	return m.run(ctx, local.Bootstrap(), logger)
}
