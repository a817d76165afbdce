package profile

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// UpdateRequest changes a profile. A nil field is left unchanged, and "" clears it.
//
//codec:generate request
type UpdateRequest struct {
	User grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user

	AvatarURL          *string
	Language           *string `nakama:"lang_tag"`
	Location, Timezone *string
	Metadata           *string `sdk:"json"` // only a backend may set this
}

func (r *UpdateRequest) texts() [texts]*string {
	return [texts]*string{r.AvatarURL, r.Language, r.Location, r.Timezone, r.Metadata}
}

// Check validates the request's fields, using the same rules as the server.
func (r *UpdateRequest) Check() error {
	for i, text := range r.texts() {
		if text == nil {
			continue
		}
		if err := checkText(i, []byte(*text)); err != nil {
			return err
		}
	}
	return nil
}

// UpdateReply is the empty reply to an UpdateRequest. Encoding: [].
//
//codec:generate decode=decodeUpdateReply
type UpdateReply struct{}

var (
	errNothing  = fault.New(fault.InvalidArgument, "No fields to update.")
	errMetadata = fault.New(fault.PermissionDenied,
		"players cannot change their metadata: it requires a server key")
)

// prepareUpdate validates an UpdateRequest and resolves its target user.
func prepareUpdate(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	if err := grid.CheckFields(n, 2); err != nil {
		return nil, out, err
	}
	user, err := grid.ReadWhom(in)
	if err == nil {
		user, err = c.Whom(user)
	}
	if err != nil {
		return nil, out, err
	}
	body = pack.AppendBytes(pack.AppendArray(out, 1+texts), user[:])
	some := false
	for i := range texts {
		if i+1 >= n || in.Nil() {
			body = pack.AppendNil(body)
			continue
		}
		text := in.String()
		if err := in.Err(); err != nil {
			return nil, out, err
		}
		if err := checkText(i, text); err != nil {
			return nil, out, err
		}
		if i == metadata && !c.Server {
			return nil, out, errMetadata
		}
		if err := c.Limits.CheckMetadata(len(text)); i == metadata && err != nil {
			return nil, out, err
		}
		body, some = pack.AppendString(body, text), true
	}
	if !some {
		return nil, out, errNothing
	}
	return c.User[:], body, nil
}

var profileUpdated = event.NewType("profile.updated", "user",
	"the avatar, language, location, time zone or metadata of a user were set")

// update applies a profile change in a transaction. The body comes from prepareUpdate.
func update(tx record.Tx, now int64, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	in.Fields(1 + texts)
	user, err := grid.ReadUser(&in)
	if err != nil {
		return out, err
	}
	row, err := tx.Get(Table, record.UUID(user))
	if err != nil {
		return out, err
	}
	p, err := parseProfile(row)
	if err != nil {
		return out, err
	}
	for _, text := range p.texts() {
		if !in.Nil() {
			*text = string(in.String())
		}
	}
	if err := in.Done(); err != nil {
		return out, err
	}
	p.Updated = now
	event.Of(tx).Add(profileUpdated, event.ID(user))
	return pack.AppendArray(out, 0), tx.Put(Table, p.Row(user))
}

// updateReads names the profile that an update will read. It implements grid.Op.Reads.
func updateReads(body []byte, want func(*record.Table, ...record.Value)) {
	in := pack.NewCursor(body)
	in.Fields(1)
	if user, err := grid.ReadUser(&in); err == nil {
		want(Table, record.UUID(user))
	}
}
