package nakama

import (
	"time"

	"github.com/thronggrid/throng/grid/event/custom"
)

var eventMethods = []Method{
	{Name: "Event", Route: "POST /v2/event", Body: "*", Handler: Handle(publishEvent)},
}

// eventRequest omits Nakama's "external" field, because events from players are always external.
type eventRequest struct {
	Name       string            `json:"name" pb:"1"`
	Properties map[string]string `json:"properties" pb:"2"`
	Timestamp  string            `json:"timestamp" pb:"3,time"`
}

func publishEvent(c *Call, q *eventRequest) (Empty, error) {
	r := &custom.Request{Name: q.Name, Properties: q.Properties}
	if q.Timestamp != "" {
		at, err := time.Parse(time.RFC3339, q.Timestamp)
		if err != nil {
			return Empty{}, invalid("the timestamp must be RFC 3339, as in 2026-01-31T12:00:00Z")
		}
		r.Timestamp = at.UnixMicro()
	}
	return noReply(do(c, custom.Publish, r))
}
