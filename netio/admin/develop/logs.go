package develop

import (
	"encoding/base64"
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/netio/admin/route"
)

// ReadLogs returns the latest script log lines of all nodes. Clients poll it.
var ReadLogs = route.New(route.Spec{Name: "modules.logs", Pattern: "GET /admin/modules/logs",
	Doc: "Read the latest script logs", Scope: route.ModulesRead}, readLogs)

// LogFilter selects log lines. The zero value selects all of them.
type LogFilter struct {
	Query string      `json:"q,omitempty"`     // text in the message or fields, ignoring case
	Level *slog.Level `json:"level,omitempty"` // the lowest level
	Node  uint32      `json:"node,omitempty"`
}

func (f *LogFilter) matches(l *LogLine) bool {
	return (f.Level == nil || l.Level >= *f.Level) &&
		(contains(l.Message, f.Query) || contains(l.Fields, f.Query))
}

// LogsRequest asks for the lines that were written since an earlier reply.
type LogsRequest struct {
	LogFilter
	After string `json:"after,omitempty"` // the position from that reply
}

// Logs holds up to LogBatchMax lines of each node, newest first.
type Logs struct {
	Lines    []LogLine `json:"lines"`
	Position string    `json:"position"`
	Nodes    []uint32  `json:"nodes"`   // the nodes that replied
	Missing  []uint32  `json:"missing"` // the nodes that did not
}

// LogLine is a line of a node's script log. If Dropped or Restarted is set, it marks a gap instead.
type LogLine struct {
	Time      time.Time  `json:"time"`
	Node      uint32     `json:"node"`
	Level     slog.Level `json:"level"`
	Message   string     `json:"message"`
	Fields    string     `json:"fields"`              // name=value pairs
	Dropped   int        `json:"dropped,omitempty"`   // how many lines are missing
	Restarted bool       `json:"restarted,omitempty"` // a restart may have lost further lines
}

func readLogs(c *route.Call, q *LogsRequest) (out Logs, _ error) {
	positions := map[uint32]LogPosition{}
	b, err := base64.RawURLEncoding.DecodeString(q.After)
	if err != nil || len(b) > 0 && json.Unmarshal(b, &positions) != nil || positions == nil {
		return out, errCursor
	}
	byNode, missing := route.Service[Cluster](c).Logs(c, LogQuery{q.LogFilter, positions})
	out.Nodes, out.Missing = slices.Sorted(maps.Keys(byNode)), missing
	for _, node := range out.Nodes { // a node that did not reply keeps its position
		out.Lines, positions[node] = append(out.Lines, byNode[node].Lines...), byNode[node].End
	}
	slices.SortStableFunc(out.Lines, func(a, b LogLine) int { return b.Time.Compare(a.Time) })
	b, err = json.Marshal(positions)
	out.Position = base64.RawURLEncoding.EncodeToString(b)
	return out, err
}
