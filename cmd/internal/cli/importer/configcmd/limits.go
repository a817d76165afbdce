package configcmd

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// takeNumber is like take for a positive number, with Nakama's default.
func (c *conversion) takeNumber(name string, def int) int {
	text := c.take(name)
	n, err := strconv.ParseInt(text, 10, 32)
	if err == nil && n > 0 {
		return int(n)
	}
	if text != "" {
		c.warn("%s: dropped, because it is not a positive number", name)
	}
	return def
}

// convertPatience converts the matchmaker's intervals. In Nakama a ticket waits for the next
// interval to begin, and accepts a smaller match in its last one.
func (c *conversion) convertPatience() {
	seconds := float64(c.takeNumber("matchmaker.interval_sec", 15))
	intervals := float64(c.takeNumber("matchmaker.max_intervals", 2))
	wait := min(seconds*max(intervals-1, 0.5), 365*24*60*60)
	c.set("matchmaker.interval_sec, matchmaker.max_intervals", "matchmaker_patience",
		time.Duration(wait*float64(time.Second)).String())
}

// convertPrecision converts matchmaker.rev_precision, whose default is the opposite of Throng's.
func (c *conversion) convertPrecision() {
	const name = "matchmaker.rev_precision"
	mutual, err := strconv.ParseBool(cmp.Or(c.take(name), "false"))
	if err != nil {
		c.warn("%s: treated as false, because it is not true or false", name)
	}
	c.set(name, "matchmaker_one_sided", strconv.FormatBool(!mutual))
}

// convertGrace raises shutdown_timeout until matches have at least Nakama's time to end.
func (c *conversion) convertGrace() {
	const name = "shutdown_grace_sec"
	if c.from.text(name) == "0" {
		c.take(name)
	}
	grace := time.Duration(c.takeNumber(name, 0)) * time.Second
	if grace > c.to.Node.MatchGrace() {
		c.set(name, "shutdown_timeout", config.TimeoutForGrace(grace).String())
		c.warn("shutdown_timeout: raised to %v, so that matches have %v to end; your service "+
			"manager must wait for longer", c.to.Node.ShutdownTimeout, c.to.Node.MatchGrace())
	} else if grace > 0 {
		c.dropped = append(c.dropped, fmt.Sprintf("%s: with the default shutdown_timeout, "+
			"matches already have %v to end", name, c.to.Node.MatchGrace()))
	}
}

// convertWriteWait gives a slow reader at least Nakama's time to catch up.
func (c *conversion) convertWriteWait() {
	const name = "socket.write_wait_ms"
	wait := time.Duration(c.takeNumber(name, 0)) * time.Millisecond
	if is := c.to.Limits.HelloTimeout; wait > is {
		c.set(name, "hello_timeout", wait.String())
	} else if wait > 0 {
		c.dropped = append(c.dropped, fmt.Sprintf(
			"%s: with the default hello_timeout, a slow reader already has %v", name, is))
	}
}

// raiseLimits lets everything pass that Nakama would accept. Nakama limits only the size of a whole
// message or request, and the number of messages that are queued for a client.
func (c *conversion) raiseLimits(queued int) {
	raise := func(name, key string, is, want int) {
		if want > is {
			c.set(name, key, strconv.Itoa(want))
		}
	}
	l, s := &c.to.Limits, &c.to.State
	raise("the size of a frame", "frame_bytes_max", l.FrameBytesMax, l.MessageBytesMax)
	raise("the size of match data", "match_data_bytes_max", s[grid.DataBytesBound],
		l.MessageBytesMax)
	raise("the size of a chat message", "chat_content_bytes_max", s[grid.ContentBytesBound],
		l.MessageBytesMax)
	raise("the size of a ticket or event", "metadata_bytes_max", s[grid.MetadataBytesBound],
		min(max(l.MessageBytesMax, l.RequestBytesMax), grid.MetadataBytesCeiling))
	raise("the size of a storage value", "storage_value_bytes_max", s[grid.StorageValueBytesBound],
		l.RequestBytesMax)
	raise("the size of a record's metadata", "record_metadata_bytes_max",
		s[grid.RecordMetadataBytesBound],
		min(l.RequestBytesMax, leaderboard.RecordMetadataBytesMax))
	// Nakama limits only a call's time. These still stop a runaway module.
	c.set("the memory of a call", "script_memory_max", "256MiB")
	c.set("the instructions of a call", "script_instructions_max", "1000000000")
	c.set("the time of an SQL statement", "script_sql_timeout", c.to.Scripts.Timeout.String())
	// Pushes may fill a quarter of the queue.
	raise("socket.outgoing_queue_size", "outgoing_bytes_max", l.OutgoingBytesMax,
		4*queued*min(l.MessageBytesMax, 64<<10))
}
