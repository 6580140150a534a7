package kafkasource

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// ErrSettings matches the error for a link whose configs this package can't follow. No connection is made then.
var ErrSettings = errors.New("kafkasource: can't connect with the configs of the link")

// ClientOptions returns the options that connect to the other cluster of a link. As in Kafka, security.protocol alone
// decides whether TLS and a login are used. The error matches [ErrSettings], and contains no secret.
//
// The mechanisms PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512 are supported, and keys and certificates as PEM, PKCS12 and
// JKS. Encrypted PEM keys, Java classes and config providers are not.
func ClientOptions(l *store.Link) ([]kgo.Opt, error) {
	opts, err := clientOptions(l)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrSettings, err)
	}
	return opts, nil
}

func clientOptions(l *store.Link) ([]kgo.Opt, error) {
	if err := rejectKeys(l, "config.providers"); err != nil { // a reference would be sent in place of its value
		return nil, err
	}
	seeds, err := parseAddresses(l.Value("bootstrap.servers"))
	if err != nil {
		return nil, err
	}
	timeout := min(max(l.Duration("request.timeout.ms"), time.Second), longestTimeout)
	opts := []kgo.Opt{kgo.SeedBrokers(seeds...), kgo.ClientID(cmp.Or(l.Value("client.id"), "clusterlink")), kgo.RequestTimeoutOverhead(timeout)}

	var encrypts, logsIn bool
	switch strings.ToUpper(l.ValueOrDefault("security.protocol")) {
	case "PLAINTEXT":
	case "SSL":
		encrypts = true
	case "SASL_PLAINTEXT":
		logsIn = true
	case "SASL_SSL":
		encrypts, logsIn = true, true
	default:
		return nil, errors.New("security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL")
	}

	if encrypts {
		dialer, err := newTLSDialer(l)
		if err != nil {
			return nil, err
		}
		opts = append(opts, kgo.Dialer(dialer.DialContext))
	}
	if logsIn {
		mechanism, err := login(l)
		if err != nil {
			return nil, err
		}
		opts = append(opts, kgo.SASL(mechanism))
	}
	return opts, nil
}

func rejectKeys(l *store.Link, keys ...string) error {
	for _, key := range keys {
		if l.Value(key) != "" {
			return fmt.Errorf("%s is not supported", key)
		}
	}
	return nil
}

// parseAddresses returns host:port for each address. It ignores the name of a protocol before one, as Kafka does.
func parseAddresses(value string) (addresses []string, _ error) {
	for i, item := range splitList(value) {
		if _, rest, ok := strings.Cut(item, "://"); ok {
			item = rest
		}
		host, port := item, "9092"
		if colon := strings.LastIndexByte(item, ':'); colon >= 0 {
			host, port = item[:colon], item[colon+1:]
		}
		host = strings.TrimSuffix(strings.TrimPrefix(host, "["), "]")

		number, err := strconv.ParseUint(port, 10, 16)
		if err != nil || host == "" || strings.ContainsAny(host, "[]/@") {
			return nil, fmt.Errorf("address %d of bootstrap.servers is not HOST:PORT", i+1)
		}
		addresses = append(addresses, net.JoinHostPort(host, fmt.Sprint(number)))
	}
	if len(addresses) == 0 {
		return nil, errors.New("bootstrap.servers has no address")
	}
	return addresses, nil
}

func splitList(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ';' || unicode.IsSpace(r) })
}

// describeMechanism returns the link's sasl.mechanism for a message. An unknown value may be a misplaced secret.
func describeMechanism(l *store.Link) string {
	key, _ := link.LookupKey("sasl.mechanism")
	switch name := l.ValueOrDefault("sasl.mechanism"); {
	case !slices.Contains(key.Values, strings.ToUpper(name)):
		return "an unknown name"
	case l.Value("sasl.mechanism") == "":
		return name + " (the default)"
	default:
		return name
	}
}

func login(l *store.Link) (sasl.Mechanism, error) {
	name := strings.ToUpper(l.ValueOrDefault("sasl.mechanism"))
	if name != "PLAIN" && name != "SCRAM-SHA-256" && name != "SCRAM-SHA-512" {
		return nil, fmt.Errorf("sasl.mechanism is %s, which is not supported; "+
			"set it to PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512", describeMechanism(l))
	}
	if err := rejectKeys(l, "sasl.client.callback.handler.class", "sasl.login.callback.handler.class", "sasl.login.class"); err != nil {
		return nil, err
	}
	_, options, err := validate.ParseJAAS(l.Value("sasl.jaas.config"))
	if err != nil {
		return nil, fmt.Errorf("sasl.jaas.config: %w", err)
	}
	user, password := options["username"], options["password"]
	if user == "" || password == "" {
		return nil, errors.New("sasl.jaas.config needs a username and a password")
	}

	hashed := scram.Auth{User: user, Pass: password, IsToken: strings.EqualFold(options["tokenauth"], "true")}
	switch name {
	case "SCRAM-SHA-256":
		return hashed.AsSha256Mechanism(), nil
	case "SCRAM-SHA-512":
		return hashed.AsSha512Mechanism(), nil
	}
	return plain.Auth{User: user, Pass: password}.AsMechanism(), nil
}
