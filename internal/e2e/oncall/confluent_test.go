package oncall

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/link"
)

// Environment variables of the interpreter. Add a new one to [callVariables].
const (
	serverVariable = "ONCALL_SERVER" // the address of linksim
	activeVariable = "ONCALL_ACTIVE" // the cluster that a command without --cluster means
	callsVariable  = "ONCALL_CALLS"  // a file that gets a line for each command
	breakVariable  = "ONCALL_BREAK"  // the words of a command that fails, as if the connection broke
	// faultVariable is the number of a command that fails. After "+", it has its effect first.
	faultVariable = "ONCALL_FAULT"
	// farVariable is the cluster that is in the environment env-far. The others are in env-near, the active one.
	farVariable = "ONCALL_FAR"

	// eventVariable has the number of a command and controls with their queries, which happen just before that command.
	eventVariable = "ONCALL_EVENT"
	// deathVariable has a cluster, and the number of the command from which on that cluster does not answer.
	deathVariable = "ONCALL_DEATH"

	patienceVariable = "ONCALL_PATIENCE" // the number of minutes after which a script gives up
)

// call is one call of the confluent command.
type call struct {
	contract.Command
	args  []string
	flags map[string][]string
	// server is the address of the clusters, if the environment does not have it.
	server string
}

func (c *call) flag(name string) string {
	if all := c.flags[name]; len(all) > 0 {
		return all[len(all)-1]
	}
	return ""
}

// confluent is a small interpreter of the confluent command 4.56.0, for its JSON output. It accepts the flags that
// the command has, and exits with 0 although a verb was refused for a topic, as that does.
func confluent(args []string, out io.Writer) error {
	if args[0] == "login" { // its requests always have the server's login
		return nil
	}
	c, err := parse(args)
	if err != nil {
		return err
	}
	if far := c.cluster() == os.Getenv(farVariable); far != (c.flag("--environment") == "env-far") {
		return fmt.Errorf("Kafka cluster %q not found", c.cluster())
	}

	verb, isVerb := c.Operation.Verb()
	switch {
	case c.Words == "kafka topic delete":
		return c.deleteTopics()
	case c.Words == "kafka topic create":
		_, err := c.request("POST", "/topics", fmt.Appendf(nil, `{"topic_name":%q,"partitions_count":%s}`, c.args[0], cmp.Or(c.flag("--partitions"), "6")))
		return err
	case isVerb:
		return c.alter(verb, out)
	case c.Words == "kafka mirror create":
		return c.createMirror()
	case c.Words == "kafka link create":
		return c.createLink()
	case c.Words == "kafka link configuration update":
		return c.alterConfigs(out)
	}
	return c.read(out)
}

// failedMark begins the line of a command that a test let fail.
const failedMark = "FAILED "

// logged writes a command down and runs it, unless a test wants it to fail.
func logged(args []string, stdout io.Writer, run func(out io.Writer) error) (err error) {
	if err := passMinutes(); err != nil {
		return err
	}

	name, line := os.Getenv(callsVariable), strings.Join(args, " ")
	earlier, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	count := bytes.Count(earlier, []byte("\n")) + 1
	number, fault, broken := strconv.Itoa(count), os.Getenv(faultVariable), os.Getenv(breakVariable)
	fails := strings.TrimPrefix(fault, "+") == number || broken != "" && strings.Contains(line, broken) || isForDeadCluster(line, count)
	if fails {
		line = failedMark + line
	}
	if err := os.WriteFile(name, append(earlier, line+"\n"...), 0o600); err != nil {
		return err
	}

	if event := strings.Fields(os.Getenv(eventVariable)); len(event) > 0 && event[0] == number {
		for _, what := range event[1:] {
			_, _ = control(os.Getenv(serverVariable), what, nil) // the topic may have another role by now
		}
	}

	var output strings.Builder
	defer func() { err = errors.Join(err, noteExchange(exchange{args, output.String()})) }()
	switch {
	case !fails:
		return run(io.MultiWriter(stdout, &output))
	case strings.HasPrefix(fault, "+"):
		return errors.Join(errors.New("the answer is lost"), run(io.Discard))
	}
	return errors.New("the connection is lost")
}

func isForDeadCluster(command string, number int) bool {
	cluster, from, _ := strings.Cut(os.Getenv(deathVariable), " ")
	first, err := strconv.Atoi(from)
	return err == nil && number >= first && strings.Contains(command, "--cluster "+cluster)
}

// parse finds the command and its flags, as the tables of this module have them.
func parse(args []string) (*call, error) {
	line, best := strings.Join(args, " ")+" ", contract.Command{}
	common := []contract.Flag{{Name: "--cluster", Value: true}, {Name: "--environment", Value: true}, {Name: "--output", Short: "-o", Value: true}}
	ofTopics := []contract.Command{
		{Words: "kafka topic delete", Several: true, Flags: append(slices.Clip(common), contract.Flag{Name: "--force"})},
		{Words: "kafka topic create", Flags: append(slices.Clip(common), contract.Flag{Name: "--partitions", Value: true})},
	}
	for _, known := range slices.Concat(contract.Commands("confluent"), ofTopics) {
		if known.Last == "" && strings.HasPrefix(line, known.Words+" ") && len(known.Words) > len(best.Words) {
			best = known
		}
	}
	if best.Words == "" {
		return nil, fmt.Errorf("unknown command %q", line)
	}
	c := &call{Command: best, flags: map[string][]string{}}
	for rest := args[len(strings.Fields(best.Words)):]; len(rest) > 0; rest = rest[1:] {
		if rest[0] == "--" {
			c.args = append(c.args, rest[1:]...)
			break
		}
		if !strings.HasPrefix(rest[0], "-") {
			c.args = append(c.args, rest[0])
			continue
		}
		name, value, given := strings.Cut(rest[0], "=")
		f, ok := best.Flag(name)
		switch {
		case !ok || f.Last != "":
			return nil, fmt.Errorf("%s: unknown flag: %s", best.Words, name)
		case f.Value && !given && len(rest) == 1:
			return nil, fmt.Errorf("flag needs an argument: %s", name)
		case f.Value && !given:
			value, rest = rest[1], rest[1:]
		case !f.Value:
			value = "true"
		}
		c.flags[f.Name] = append(c.flags[f.Name], value)
	}
	if len(c.args) > 1 && !best.Several {
		return nil, fmt.Errorf("%s: accepts 1 argument, received %d", best.Words, len(c.args))
	}
	return c, nil
}

func (c *call) cluster() string { return cmp.Or(c.flag("--cluster"), os.Getenv(activeVariable)) }

func (c *call) link() string {
	name := c.flag("--link")
	if name == "" && !strings.HasPrefix(c.Words, "kafka mirror") && len(c.args) > 0 {
		name = c.args[0]
	}
	if name == "" {
		name = "-"
	}
	return "/links/" + url.PathEscape(name)
}

// request sends a request about the cluster of the command.
func (c *call) request(method, path string, body []byte) ([]byte, error) {
	req, err := http.NewRequest(method, cmp.Or(c.server, os.Getenv(serverVariable))+"/kafka/v3/clusters/"+url.PathEscape(c.cluster())+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.SetBasicAuth("key", "secret")
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode >= 300 {
		var b link.ErrorBody
		_ = json.Unmarshal(answer, &b)
		err = fmt.Errorf("%d %s", resp.StatusCode, b.Message)
	}
	return answer, err
}

// object is a row of the output; its members keep their order.
type object [][2]any

func (o object) MarshalJSON() ([]byte, error) {
	var b bytes.Buffer
	for i, m := range o {
		name, _ := json.Marshal(m[0])
		value, err := json.Marshal(m[1])
		if err != nil {
			return nil, err
		}
		b.WriteString(map[bool]string{true: "{", false: ","}[i == 0])
		b.Write(append(append(name, ':'), value...))
	}
	b.WriteString("}")
	return b.Bytes(), nil
}

func (c *call) print(out io.Writer, rows []object) error {
	if len(rows) == 0 && c.flag("--output") == "" {
		_, err := fmt.Fprintln(out, "None found.")
		return err
	}
	slices.SortStableFunc(rows, func(a, b object) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	return printJSON(out, append([]object{}, rows...))
}

func printJSON[T object | []object](out io.Writer, value T) error {
	encoder := json.NewEncoder(out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(value)
}

func (c *call) alter(verb link.Verb, out io.Writer) error {
	query := url.Values{}
	if c.flag("--dry-run") != "" {
		query.Set("validate_only", "true")
	}
	partitions := c.flag("--include-partitions") != ""
	if partitions {
		query.Set("include_partition_level_truncation_data", "true")
	}
	answer, err := c.request("POST", c.link()+"/mirrors:"+string(verb)+"?"+query.Encode(), (&link.AlterMirrorsRequest{Names: c.args}).AppendJSON(nil))
	if err != nil {
		return err
	}
	var list link.List[link.AlterMirrorData]
	if err := list.UnmarshalJSON(answer); err != nil {
		return err
	}
	var rows []object
	for i := range list.Data {
		rows = append(rows, answerRows(&list.Data[i], verb == link.TruncateAndRestore, partitions)...)
	}
	return c.print(out, rows)
}

// answerRows returns the rows for the answer about one topic. Except for a rejection and the total of a truncation,
// there is one for each lag: none if the answer has no lags.
func answerRows(d *link.AlterMirrorData, truncates, partitions bool) (rows []object) {
	code := ""
	if d.ErrorCode != 0 {
		code = strconv.Itoa(d.ErrorCode)
	}
	name, message, errorCode := [2]any{"mirror_topic_name", d.MirrorTopicName}, [2]any{"error_message", d.ErrorMessage}, [2]any{"error_code", code}
	if truncates && !partitions {
		return []object{{name, message, errorCode, {"messages_truncated", *cmp.Or(d.MessagesTruncated, new(int64))}}}
	}

	lags := d.MirrorLags
	if d.ErrorMessage != "" {
		lags = []link.MirrorLag{{Partition: -1, Lag: -1, LastSourceFetchOffset: -1}}
	}
	for _, lag := range lags {
		partition := [2]any{"partition", lag.Partition}
		if !truncates {
			rows = append(rows, object{name, partition, {"partition_mirror_lag", lag.Lag}, {"last_source_fetch_offset", lag.LastSourceFetchOffset}, message, errorCode})
			continue
		}
		truncated, offset := int64(0), ""
		for _, p := range d.Partitions {
			if p.PartitionID == lag.Partition {
				truncated, offset = p.MessagesTruncated, strconv.FormatInt(p.OffsetTruncatedTo, 10)
			}
		}
		rows = append(rows, object{name, partition, message, errorCode, {"messages_truncated", truncated}, {"offset_truncated_to", offset}})
	}
	return rows
}

// configs reads the flag --config: one existing file, or pairs separated by commas. In a file, a backslash joins two
// lines. In values it only escapes n, r and t.
func (c *call) configs() (names, values []string, err error) {
	given := c.flags["--config"]
	var pairs []string
	if len(given) == 1 {
		if data, err := os.ReadFile(given[0]); err == nil {
			for line := range strings.Lines(strings.ReplaceAll(string(data), "\\\n", "")) {
				if line := strings.TrimSpace(line); line != "" && line[0] != '#' {
					pairs = append(pairs, line)
				}
			}
			given = nil
		}
	}
	for _, argument := range given {
		fields, err := csv.NewReader(strings.NewReader(argument)).Read()
		if err != nil {
			return nil, nil, fmt.Errorf("invalid argument %q for --config: %w", argument, err)
		}
		pairs = append(pairs, fields...)
	}

	escapes := strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\t`, "\t")
	for _, pair := range pairs {
		name, value, ok := strings.Cut(pair, "=")
		if !ok {
			return nil, nil, fmt.Errorf("failed to parse %q as key=value", pair)
		}
		names, values = append(names, name), append(values, escapes.Replace(value))
	}
	return names, values, nil
}

func (c *call) createLink() error {
	names, values, err := c.configs()
	if err != nil {
		return err
	}
	r := link.NewCreateRequest()
	for i := range names {
		r.Configs = append(r.Configs, link.Config{Name: names[i], Value: link.NewSecret(values[i])})
	}
	if r.Lookup("link.mode") == nil {
		r.Configs = append(r.Configs, link.NewConfig("link.mode", string(link.ModeDestination)))
	}
	flagOfMode := map[link.Mode]string{link.ModeDestination: "--source-cluster", link.ModeSource: "--destination-cluster", link.ModeBidirectional: "--remote-cluster"}
	r.SetRemote(r.Mode(), c.flag(flagOfMode[r.Mode()])) // the others are ignored
	_, err = c.request("POST", "/links?link_name="+url.QueryEscape(c.args[0]), r.AppendJSON(nil))
	return err
}

func (c *call) alterConfigs(out io.Writer) error {
	names, values, err := c.configs()
	if err != nil {
		return err
	}
	var changes []link.ConfigChange
	for i := range names {
		changes = append(changes, link.SetConfig(names[i], values[i]))
	}
	if _, err = c.request("PUT", c.link()+"/configs:alter", link.NewAlterConfigsRequest(changes...).AppendJSON(nil)); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "Updated cluster link %q.\n", c.args[0])
	return err
}

func (c *call) createMirror() error {
	names, values, err := c.configs()
	if err != nil {
		return err
	}
	factor, err := strconv.Atoi(cmp.Or(c.flag("--replication-factor"), "3"))
	if err != nil {
		return err
	}
	body := &link.CreateMirrorRequest{SourceTopicName: c.args[0], ReplicationFactor: factor}
	if source := c.flag("--source-topic"); source != "" {
		body.SourceTopicName, body.MirrorTopicName = source, c.args[0]
	}
	for i := range names {
		body.Configs = append(body.Configs, link.NewConfig(names[i], values[i]))
	}
	_, err = c.request("POST", c.link()+"/mirrors", body.AppendJSON(nil))
	return err
}

// deleteTopics deletes no topic if one is missing, and asks first. It succeeds if the answer is no.
func (c *call) deleteTopics() error {
	for _, topic := range c.args {
		if _, err := c.request("GET", "/topics/"+url.PathEscape(topic), nil); err != nil {
			return err
		}
	}
	answer := "y"
	if c.flag("--force") == "" {
		if _, err := fmt.Scanln(&answer); err != nil {
			return errors.New("failed to read input")
		}
	}
	if answer != "y" {
		return nil
	}

	for _, topic := range c.args {
		if _, err := c.request("DELETE", "/topics/"+url.PathEscape(topic), nil); err != nil {
			return err
		}
	}
	return nil
}
