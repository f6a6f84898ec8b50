package kube

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
)

// anyVersion is the resourceVersion that lets a watch start from the server's cache, which may be
// slightly stale.
const anyVersion = "0"

// Watch invokes the callback for every pod that matches a label selector, and then for every change,
// until ctx is done or the server ends the watch.
func (c *Client) Watch(ctx context.Context, label string, each func(p *Pod, gone bool)) error {
	resp, err := c.send(ctx, http.MethodGet, c.path(Pods), url.Values{"watch": {"true"}, "labelSelector": {label}, "resourceVersion": {anyVersion}}, nil)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	lines := json.NewDecoder(resp.Body)
	for {
		var e struct {
			Type   string
			Object json.RawMessage
		}
		if err := lines.Decode(&e); err != nil {
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		}
		switch e.Type {
		case "ADDED", "MODIFIED", "DELETED":
			p := new(Pod)
			if err := json.Unmarshal(e.Object, p); err != nil {
				return err
			}
			each(p, e.Type == "DELETED")
		case "ERROR":
			status := new(StatusError)
			return errors.Join(json.Unmarshal(e.Object, status), status)
		}
	}
}
