package readme_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// Client stands for your code: a failover tool for the REST API of one cluster.
type Client struct {
	// URL ends with the cluster's id.
	URL   string
	Sleep func(time.Duration)
}

// skipsPausedTopics plants a fault in the Client, to show that the property finds it.
var skipsPausedTopics bool

// Evacuate makes each mirror topic of a link writable. It promotes a topic if the link works, and fails over otherwise.
func (c *Client) Evacuate(linkName string) error {
	mirrors := "/links/" + linkName + "/mirrors"
	for range 60 {
		var list link.List[link.MirrorData]
		if err := c.call("GET", mirrors, nil, &list); err != nil {
			return err
		}

		isDone := true
		for _, m := range list.Data {
			verb := link.Failover
			switch m.MirrorStatus {
			case link.MirrorStopped:
				continue
			case link.MirrorPendingStopped:
				isDone = false
				continue
			case link.MirrorActive:
				verb = link.Promote
			case link.MirrorPaused:
				if skipsPausedTopics {
					continue
				}
				verb = link.Resume
			}

			isDone = false
			body := (&link.AlterMirrorsRequest{Names: []string{m.MirrorTopicName}}).AppendJSON(nil)
			var results link.List[link.AlterMirrorData] // if the topic rejects the verb, the next list shows why
			if err := c.call("POST", mirrors+":"+string(verb), body, &results); err != nil {
				return err
			}
		}
		if isDone {
			return nil
		}
		c.Sleep(time.Minute)
	}
	return errors.New("topics are still pending after an hour")
}

// call makes up to four attempts.
func (c *Client) call(method, path string, body []byte, answer any) error {
	var last error
	for range 4 {
		status, text, err := c.send(method, path, body)
		switch {
		case err != nil:
			last = err
		case status == http.StatusTooManyRequests || status >= 500:
			last = fmt.Errorf("status %d: %s", status, text)
		case status >= 400:
			return fmt.Errorf("%s %s: status %d: %s", method, path, status, text)
		default:
			return json.Unmarshal(text, answer)
		}
		c.Sleep(time.Second)
	}
	return fmt.Errorf("%s %s: %w", method, path, last)
}

func (c *Client) send(method, path string, body []byte) (status int, text []byte, _ error) {
	request, err := http.NewRequest(method, c.URL+path, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	request.Header.Set("Content-Type", "application/json")

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	text, err = io.ReadAll(response.Body)
	return response.StatusCode, text, err
}
