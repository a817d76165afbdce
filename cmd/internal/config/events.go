package config

import (
	"errors"
	neturl "net/url"
	"slices"

	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/manual"
)

// Events configures the event stream, which is disabled unless File or URL is set.
type Events struct {
	URL         string
	SecretFile  string
	File        string
	FileBytes   int64
	FilesKept   int
	Types       []string // empty selects all types
	BufferBytes int64
}

func (e *Events) keys() []Key {
	return []Key{{
		Name:  "events_url",
		Doc:   "`URL` of a webhook that receives events in signed batches (default none)",
		value: &text{at: &e.URL, check: optional(checkWebhook), password: true},
	}, {
		Name: "events_secret_file",
		Doc: "`file` with the webhook signing secret (whsec_ followed by base64); with several " +
			"lines, each secret adds a signature",
		Secret: true,
		value:  file(&e.SecretFile),
	}, {
		Name:  "events_file",
		Doc:   "`file` to append events to, one per line (default none)",
		value: file(&e.File),
	}, {
		Name:  "events_file_bytes",
		Doc:   "`size` at which events_file is rotated",
		value: size(&e.FileBytes, 64<<20, 1<<20, 1<<40, ""),
	}, {
		Name:  "events_files_kept",
		Doc:   "`number` of rotated event files to keep",
		value: whole(&e.FilesKept, 8, 1, 1000, ""),
	}, {
		Name:  "events_types",
		Doc:   "event `types` to emit, such as board.scored or account.* (default all)",
		value: &list{at: &e.Types, check: checkEventType},
	}, {
		Name: "events_buffer_bytes",
		Doc: "maximum `size` of undelivered events buffered on disk, separately for the webhook " +
			"and the file; further events are dropped",
		value: size(&e.BufferBytes, 1<<30, 1<<20, 1<<40, ""),
	}}
}

func checkWebhook(text string) error {
	u, err := neturl.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return errors.New("want a URL that begins with https:// or http://, and has a host")
	}
	return nil
}

func checkEventType(pattern string) error {
	if !slices.ContainsFunc(slot.Events(), func(t *event.Type) bool { return t.Matches(pattern) }) {
		return errors.New("unknown event type: see " + manual.Page("howto/events.md"))
	}
	return nil
}

func (e *Events) check(c *Config) Mistakes {
	if e.URL == "" || e.SecretFile != "" {
		return nil
	}
	return Mistakes{c.mistake("events_url", " requires a signing secret: set %s",
		c.origins["events_url"].spell("events_secret_file"))}
}
