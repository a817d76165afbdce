package admin

// Database holds metrics for the SQL database. It is zero if none is configured.
type Database struct {
	Down                        bool // currently unreachable
	Connections, ConnectionsMax int  // this node's connections in use, and its limit
	Retries                     uint64
	Failed                      uint64
	CheckpointMicros            uint64 // age of the last checkpoint, or 0 if there is none
	CheckpointEncoded           int64  // bytes that this node has encoded for checkpoints
	CheckpointWritten           int64  // bytes that this node has stored for checkpoints
}

func databaseTable(s *Sample) []Metric {
	return []Metric{
		gauge("throng_database_down",
			"1 while the database that database_url names does not answer within a second, else 0.",
			number(s.Database.Down)),
		gauge("throng_database_connections",
			"Database connections in use by a transaction.", s.Database.Connections),
		gauge("throng_database_connections_limit",
			"Maximum database connections, by default set by the latency; 0 without a database.",
			s.Database.ConnectionsMax),
		counter("throng_database_retries_total",
			"Transactions retried after a conflict or a lost connection.", s.Database.Retries),
		counter("throng_database_failed_total",
			"Database transactions that failed or were not confirmed.", s.Database.Failed),
		gauge("throng_checkpoint_age_seconds",
			"Age of the state in the latest database checkpoint; 0 if there is none.",
			seconds(s.Database.CheckpointMicros)),
		counter("throng_checkpoint_encoded_bytes_total",
			"Bytes of state that this node encoded for checkpoints, from feature level 3.",
			s.Database.CheckpointEncoded),
		counter("throng_checkpoint_written_bytes_total",
			"Bytes of changed state that this node wrote to checkpoints, from feature level 3.",
			s.Database.CheckpointWritten),
	}
}
