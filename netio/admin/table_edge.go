package admin

func connectionTable(s *Sample) []Metric {
	return []Metric{
		gauge("throng_connections", "Connections that are open.", s.Edge.Connections),
		gauge("throng_connections_websocket", "Open WebSocket connections.", s.Edge.WebSockets),
		gauge("throng_connections_http_idle", "HTTP connections that are between requests.",
			s.Edge.HTTPIdle),
		gauge("throng_connections_unread",
			"Connections whose client reads too slowly, so its pushes are dropped and its "+
				"requests are paused.", s.Edge.Unread),
		gauge("throng_connections_limit", "Connections that may be open at once.", s.Edge.Limit),
		counter("throng_connections_accepted_total", "Connections accepted.", s.Edge.Accepted),
		counter("throng_connections_upgraded_total",
			"Connections upgraded to WebSocket.", s.Edge.Upgraded),
		counter("throng_connections_refused_total",
			"Connections rejected by a limit or while the node is cut off.", s.Edge.Rejected),
		counter("throng_connections_crowded_total",
			"Connections rejected because of connections_per_ip_max.", s.Edge.OverIPLimit),
		counter("throng_connections_full_total",
			"Connections rejected because of connections_max.", s.Edge.OverLimit),
		{
			Name: "throng_connections_closed_total", Type: Counter, Labels: []string{"reason"},
			Help: "Connections closed by the node, by reason: bad_frame, slow_reader, " +
				"hello_late, flooding, silent (ping timeout) or displaced (evicted before " +
				"authenticating).",
			emit: func(e *emitter) {
				e.value(float64(s.Edge.BadFrames), []string{"bad_frame"})
				e.value(float64(s.Edge.SlowReaders), []string{"slow_reader"})
				e.value(float64(s.Edge.HelloLate), []string{"hello_late"})
				e.value(float64(s.Edge.Displaced), []string{"displaced"})
				e.value(float64(s.Edge.Floods), []string{"flooding"})
				e.value(float64(s.Edge.Silent), []string{"silent"})
			},
		},
		counter("throng_connections_http_evicted_total",
			"HTTP connections closed to make room at connections_max.", s.Edge.HTTPEvicted),
		gauge("throng_http_requests_in_flight", "HTTP requests being handled, out of at most "+
			"8,192. A request counts once more for every 32 KiB of its size.", s.Edge.HTTPRequests),
		gauge("throng_http_buffered_bytes",
			"Memory used by incomplete HTTP requests and unsent responses.", s.Edge.HTTPBytes),
		counter("throng_http_requests_shed_total", "HTTP requests refused because of a limit on "+
			"requests in flight or on buffered bytes, or for lack of CPU time.", s.Edge.HTTPShed),
		counter("throng_saturated_ticks_total", "Ticks in which an event loop limited joins for "+
			"lack of CPU time. Each loop has 100 ticks per hello_timeout.", s.Edge.Saturated),
		counter("throng_hellos_total", "Successful handshakes.", s.Edge.Hellos),
		counter("throng_hellos_resumed_total", "Handshakes that resumed a session.",
			s.Edge.Resumed),
		counter("throng_hellos_refused_total", "Rejected handshakes and HTTP requests.",
			s.Edge.Refused),
		gauge("throng_detaches_waiting",
			"Disconnects that the user's slot has not acknowledged yet.", s.Edge.Detaching),
	}
}

func requestTable(s *Sample) []Metric {
	return []Metric{
		{
			Name: "throng_requests_total", Type: Counter, Labels: []string{"class"},
			Help: "Requests received, by class: read, write or relay (not logged). An HTTP " +
				"request counts once per operation that it runs.",
			emit: func(e *emitter) {
				e.value(float64(s.Edge.Reads), []string{"read"})
				e.value(float64(s.Edge.Writes), []string{"write"})
				e.value(float64(s.Edge.Relays), []string{"relay"})
			},
		},
		counter("throng_requests_failed_total",
			"Requests rejected by the edge, plus failed reads.", s.Edge.Failures),
		{
			Name: "throng_replies_total", Type: Counter, Labels: []string{"request", "code"},
			Help: "Replies by request name and status code. HTTP logins have the name login.",
			emit: func(e *emitter) {
				for _, r := range s.Edge.Replies {
					e.value(float64(r.Count), []string{r.Name, r.Code.String()})
				}
			},
		},
		{
			Name: "throng_request_seconds", Type: Histogram, Labels: []string{"class"},
			Buckets: times,
			Help: "Time from starting a request to writing its reply, by class: read (from " +
				"memory), linearizable, remote (read from another node), archive (read from " +
				"disk), write, relay (not logged), blocking (server function), hello (including " +
				"HTTP logins) or other.",
			emit: func(e *emitter) {
				for i := range s.Edge.Took {
					t := &s.Edge.Took[i]
					e.histogram(&t.Micros, []string{t.Class})
				}
			},
		},
		counter("throng_requests_slow_total",
			"Requests that took at least slow_request; see the log for details.", s.Edge.Slow),
		gauge("throng_errands_waiting",
			"Slow reads and token checks waiting for a worker.", s.Edge.Jobs),
		gauge("throng_loops_stuck", "Event loops that have been unresponsive for seconds.",
			s.Edge.LoopsStuck),
		counter("throng_requests_throttled_total",
			"Requests rejected by a session or user rate limit.", s.Edge.Throttled),
		counter("throng_panics_total", "Recovered panics, each of which closed one connection.",
			s.Edge.Panics),
	}
}

func trafficTable(s *Sample) []Metric {
	return []Metric{
		counter("throng_frames_received_total", "Frames received and processed.", s.Edge.FramesIn),
		counter("throng_received_bytes_total",
			"Bytes received and processed, including WebSocket framing.", s.Edge.BytesIn),
		counter("throng_frames_sent_total", "Frames written: replies, pushes, goodbyes.",
			s.Edge.FramesOut),
		counter("throng_sent_bytes_total", "Bytes sent, including WebSocket framing.",
			s.Edge.BytesOut),
		counter("throng_socket_writes_total", "Socket writes; one may carry many frames.",
			s.Edge.Flushes),
		histogram("throng_round_seconds",
			"Time to write each batch of pushes to all its connections.", times,
			&s.Edge.Broadcasts),
		counter("throng_pushes_total",
			"Pushes written, counted once per stream, batch and connection.", s.Edge.Pushes),
		counter("throng_pushes_lost_total",
			"Pushes dropped because a client does not keep up, or a stream has too many.",
			s.Edge.PushesLost),
		gauge("throng_nakama_room_presences",
			"Visible members of the largest room with a realtime socket on this node; 0 below 100.",
			s.Edge.Crowd),
		gauge("throng_status_change_rate",
			"Status changes of the whole cluster in the last second; 0 until a socket follows.",
			s.Edge.Follows.Rate),
		gauge("throng_following_sockets", "Realtime sockets that follow at least one user.",
			s.Edge.Follows.Followers),
		gauge("throng_follows", "Follows that this node holds for realtime sockets.",
			s.Edge.Follows.Follows),
		gauge("throng_followed_users", "Users whose status this node caches for followers.",
			s.Edge.Follows.Users),
		counter("throng_status_pushes_skipped_total",
			"Pushes to followers skipped in a burst or overload; the last status still arrives.",
			s.Edge.Follows.Skipped),
		counter("throng_outcomes_dropped_total",
			"Replies and pushes for closed connections.", s.Edge.Dropped),
	}
}
