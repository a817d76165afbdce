package authoritative

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
)

// command sends a change to the match's slot.
func (h *Host) command(kind grid.Kind, c *change) ([]byte, error) {
	return h.repeat(c.ID, kind, c.append(nil))
}

// repeat sends a command to a match's slot. It retries until the slot accepts or rejects the
// command, or the node stops. Only kindStart can end with an unknown outcome before that.
func (h *Host) repeat(id grid.ID, kind grid.Kind, body []byte) ([]byte, error) {
	return h.repeatAs(grid.RequestID{}, id, kind, body)
}

// repeatAs is like repeat, with a request id.
func (h *Host) repeatAs(
	request grid.RequestID, id grid.ID, kind grid.Kind, body []byte,
) ([]byte, error) {
	slot := grid.SlotOf(match.Key(id))
	for {
		ctx, cancel := context.WithTimeout(call.WithID(h.ctx, request), commandTimeout)
		reply, err := h.slots().Repeat(ctx, slot, kind, body)
		cancel()
		if err == nil {
			return reply, nil
		}
		e := fault.Of(err)
		if !mayResend(kind, e) || !h.pause(h.ctx, max(retryDelay, e.Retry)) {
			return nil, err
		}
	}
}

// mayResend reports whether a command that has failed should be sent again.
func mayResend(kind grid.Kind, e *fault.Error) bool {
	if e.Unknown {
		return kind != kindStart // storeFirst asks who owns the record instead
	}
	// A refusal with a delay, as when memory is short, fails a new match or a large checkpoint.
	// The other commands wait, because a running match depends on them.
	optional := kind == kindStart || kind == kindPart
	waitsForRoom := e.Retry > 0 && !optional
	return e.Code == fault.Unavailable || waitsForRoom
}

// store sends an update to the match's slot, preceded by the first parts of a large checkpoint.
func (h *Host) store(c *change) error {
	part := partCommand{key: match.Key(c.ID), host: c.host, epoch: c.epoch, version: c.version}
	for ; len(c.checkpoint) > checkpointBytesMax; part.index++ {
		part.data = c.checkpoint[:partBytesMax]
		if _, err := h.repeat(c.ID, kindPart, part.Codec().Append(nil, part)); err != nil {
			return err
		}
		c.checkpoint = c.checkpoint[partBytesMax:]
	}
	_, err := h.command(kindUpdate, c)
	return err
}
