package admin

import "time"

// Events holds metrics for one destination of the event stream.
type Events struct {
	To                          string // the destination: "webhook" or "file"
	Emitted, Delivered, Dropped uint64
	Rejected, Failures          uint64
	BacklogBytes                int64
	Age                         time.Duration
}

func eventsTable(s *Sample) []Metric {
	perReceiver := perItem("to", s.Events, func(e *Events) string { return e.To })
	return []Metric{
		perReceiver("throng_events_emitted_total", Counter,
			"Events emitted for the webhook or file.",
			func(e *Events) float64 { return float64(e.Emitted) }),
		perReceiver("throng_events_delivered_total", Counter,
			"Events delivered, including events buffered before the node started.",
			func(e *Events) float64 { return float64(e.Delivered) }),
		perReceiver("throng_events_dropped_total", Counter,
			"Events dropped because the buffer was full or the disk was full, slow or failing.",
			func(e *Events) float64 { return float64(e.Dropped) }),
		perReceiver("throng_events_rejected_total", Counter,
			"Events that the receiver kept rejecting, and that were moved to rejected.jsonl.",
			func(e *Events) float64 { return float64(e.Rejected) }),
		perReceiver("throng_events_failures_total", Counter,
			"Failed attempts to deliver a batch of events.",
			func(e *Events) float64 { return float64(e.Failures) }),
		perReceiver("throng_events_backlog_bytes", Gauge,
			"Size of the events that wait in the buffer, up to events_buffer_bytes.",
			func(e *Events) float64 { return float64(e.BacklogBytes) }),
		perReceiver("throng_events_age_seconds", Gauge,
			"Age of the oldest undelivered event; 0 if there is none.",
			func(e *Events) float64 { return e.Age.Seconds() }),
	}
}
