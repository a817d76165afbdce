package backend

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

// Ack acknowledges a chat message, or a change to one.
type Ack struct {
	chat.Message
	Persistent bool
}

// SendMessage sends a chat message to the channel with the given stream key.
func (a *API) SendMessage(
	ctx context.Context, by grid.Caller, key, content string, persist bool,
) (Ack, error) {
	if !persist {
		return a.sendUnstored(ctx, chat.SignalBy(&by, key, content, 0))
	}
	r, err := DoAs(ctx, a.Client, by, chat.Send, &chat.SendRequest{Key: key, Content: content})
	return Ack{chat.Message{Names: by.Names, Seq: r.Seq, Time: r.Time}, true}, err
}

// sendUnstored sends a non-persistent chat message, or an edit of such a message.
func (a *API) sendUnstored(ctx context.Context, e *chat.SignalEvent) (Ack, error) {
	err := a.node.Limits().CheckOr(grid.ContentBytesBound, len(e.Content), chat.ContentBytesMax)
	if err != nil {
		return Ack{}, err
	}
	e.Time = a.node.Now().UnixMicro()
	a.toStream(ctx, []byte(e.Key), chat.KindSignaled, e.Append(nil))
	return Ack{Message: *alias.Brief(e)}, nil
}

// EditMessage replaces a message's content, regardless of its sender. It removes the message if
// the content is empty.
func (a *API) EditMessage(
	ctx context.Context, by grid.Caller, key string, id grid.ID, content string,
) (_ Ack, err error) {
	seq, imported := alias.Message(key, id.String()), grid.ID{}
	if seq == 0 {
		r, err := Do(ctx, a.Client, chat.Find, &chat.FindRequest{Key: key, ImportedID: id})
		if seq, imported = r.Seq, id; err != nil || seq == 0 {
			return Ack{}, cmp.Or[error](err, fault.New(fault.NotFound, "channel message not found"))
		}
	}
	e := chat.SignalBy(&by, key, cmp.Or(content, "{}"), 0)
	if e.Edits, e.Removes = alias.BriefTime(by.User, seq), content == ""; e.Edits != 0 {
		return a.sendUnstored(ctx, e)
	}
	if e.Removes {
		_, err = DoAs(ctx, a.Client, by, chat.Remove,
			&chat.RemoveRequest{Key: key, Seq: seq, ImportedID: imported})
	} else {
		_, err = DoAs(ctx, a.Client, by, chat.Update,
			&chat.UpdateRequest{Key: key, Seq: seq, Content: content, ImportedID: imported})
	}
	if err != nil {
		return Ack{}, err
	}
	r, err := Do(ctx, a.Client, chat.History, &chat.HistoryRequest{Key: key, From: seq, Limit: 1})
	if len(r.Messages) == 0 || r.Messages[0].Seq != seq { // it has left the channel's history
		return Ack{chat.Message{Seq: seq}, true}, err
	}
	return Ack{r.Messages[0], true}, err
}

// Messages returns a page of a channel's history. It sets r.Ask.
func (a *API) Messages(ctx context.Context, r alias.HistoryRequest) (alias.History, error) {
	r.Ask = func(q *chat.HistoryRequest) (chat.HistoryReply, error) {
		return Do(ctx, a.Client, chat.History, q)
	}
	return r.Read()
}
