package admin

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/meter"
)

// State holds metrics for the node's in-memory game data: its size, and the messages that are
// waiting to be delivered or archived.
type State struct {
	Usage []Usage // one entry for each kind of data, such as boards or sessions

	OldestMicros     uint64    // age of the oldest undelivered slot-to-slot message, or 0
	Unarchived       grid.Size // chat messages not yet archived
	UnarchivedMicros uint64    // age of the oldest unarchived message, or 0
}

// Usage is the count and size of one kind of in-memory data, such as leaderboard records.
type Usage struct {
	Kind string // a plural noun, such as "boards" or "records"
	Size grid.Size
}

// Outbox holds metrics for slot-to-slot message delivery.
type Outbox struct {
	InFlight, Resting int    // numbers of deliveries being sent and waiting for a retry
	Bytes             int64  // size of the deliveries in flight
	Failed            uint64 // deliveries that failed
}

// Archive holds metrics for the chat archiver.
type Archive struct {
	Stores  meter.Reading // time taken to store each batch of messages, in µs
	Rows    uint64        // number of messages and edits archived
	Failed  uint64        // batches of messages that could not be stored
	Failing bool          // the last batch of messages could not be stored

	Evicted   uint64 // idle channels removed from memory
	Loaded    uint64 // channels read from the archive for a write
	NotLoaded uint64 // writes rejected because their channel could not be read
}

func stateTable(s *Sample) []Metric {
	perKind := perItem("kind", s.State.Usage, func(u *Usage) string { return u.Kind })
	return []Metric{
		perKind("throng_state_things", Gauge, "How much the state holds of each kind: boards, "+
			"records, sessions, tokens (used, not expired), streams, presences, channels, "+
			"messages (in memory), accounts, names (of accounts, and reserved), requests "+
			"(clients whose requests are remembered), duties (messages in outboxes, from "+
			"one slot to another).",
			func(u *Usage) float64 { return float64(u.Size.Count) }),
		perKind("throng_state_memory_bytes", Gauge, "Estimated memory used by each kind of state.",
			func(u *Usage) float64 { return float64(u.Size.Bytes) }),
		gauge("throng_duty_age_seconds",
			"Age of the oldest unacknowledged slot-to-slot outbox message; 0 if there is none.",
			seconds(s.State.OldestMicros)),
		{
			Name: "throng_deliveries", Type: Gauge, Labels: []string{"state"},
			Help: "Outbox deliveries by state: under_way, or resting (waiting to retry).",
			emit: func(e *emitter) {
				e.value(float64(s.Outbox.InFlight), []string{"under_way"})
				e.value(float64(s.Outbox.Resting), []string{"resting"})
			},
		},
		gauge("throng_deliveries_size_bytes", "Bytes of the deliveries under way.", s.Outbox.Bytes),
		counter("throng_deliveries_failed_total", "Deliveries that failed and are tried again.",
			s.Outbox.Failed),
	}
}

func archiveTable(s *Sample) []Metric {
	return []Metric{
		gauge("throng_unarchived_messages",
			"Chat messages and edits not yet archived.", s.State.Unarchived.Count),
		gauge("throng_unarchived_size_bytes", "Estimated memory used by unarchived messages.",
			s.State.Unarchived.Bytes),
		gauge("throng_unarchived_age_seconds",
			"Age of the oldest unarchived message; 0 if none is known.",
			seconds(s.State.UnarchivedMicros)),
		histogram("throng_archive_seconds", "How long each batch of the archiver took to store.",
			times, &s.Archive.Stores),
		counter("throng_archive_stored_total", "Chat messages and edits archived.", s.Archive.Rows),
		counter("throng_archive_failed_total", "Archive batches that failed and will be retried.",
			s.Archive.Failed),
		gauge("throng_archive_failing",
			"1 while the archiver's last batch has failed, and messages wait on the disk, else 0.",
			number(s.Archive.Failing)),
		counter("throng_archive_evictions_total",
			"Idle chat channels that this node removed from memory as a leader.",
			s.Archive.Evicted),
		counter("throng_archive_loads_total",
			"Chat channels that this node looked up in the archive because a write needed them.",
			s.Archive.Loaded),
		counter("throng_archive_load_failures_total",
			"Chat writes rejected because their channel could not be read from the archive.",
			s.Archive.NotLoaded),
	}
}
