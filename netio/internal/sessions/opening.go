package sessions

import (
	"cmp"
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// opening is the state of a connection between its hello and the welcome.
type opening struct {
	telemetry.Request // the hello request
	nonce             []byte
	resume            *wire.ResumeToken // the session to resume, or nil
	// the token's expiry error; an expired token can only resume a session
	expired    error
	spend      grid.ID
	spendUntil int64
	secret     [16]byte // the new resume secret
	known      session.Known
	login      account.Identity // the player's login identity, such as a device id
	grant      grid.Grant       // of the token, or of a login identity that is linked
	comesBack  bool             // the client is reconnecting automatically
	rejoins    bool             // see wire.Hello
	// ended is a resume token for which no session was found. It is kept for a second attempt, in
	// case the player's login turns out to belong to a different user id.
	ended *wire.ResumeToken
	// renamed is set if the user was renamed while the session was being opened.
	renamed bool
	move    *incoming // nil unless the hello moves the session
}

// awaitsSlot reports whether the user's slot has yet to answer. o may be nil.
func (o *opening) awaitsSlot() bool { return o != nil && (o.move == nil || !o.move.resumed) }

// isGatewayKind reports whether kind is a session command or query that the gateway issues itself,
// as opposed to a client's request.
func isGatewayKind(kind grid.Kind) bool {
	return kind >= session.KindOpen && kind <= session.KindBound || kind == session.KindKnows ||
		kind == session.KindRelease
}

// openAs opens or resumes a session for the given user.
func (l *Loop) openAs(k *Client, user grid.ID) {
	k.User, k.ID = user, grid.ClientID(user, k.opening.nonce)
	if o := k.opening; o.known == session.ByIdentity && o.resume == nil &&
		l.server.accounts.SeemsNew(o.login) {
		l.openElsewhere(k, grid.ID{}) // saves the log entry of an attempt without an account
		return
	}
	l.openSession(k)
}

// openElsewhere retries the handshake with a different user id. The first attempt derives the id
// from the login identity, such as a device id, but that identity may be linked to another account.
// If the given id is zero, openElsewhere creates an account first.
func (l *Loop) openElsewhere(k *Client, user grid.ID) {
	o := k.opening
	k.Mark(bound, false)
	o.known, o.grant = session.ByAccount, grid.Grant{Identity: o.login.User()}
	if user != (grid.ID{}) {
		o.resume, o.ended = o.ended, nil
		l.openAs(k, user)
		return
	}
	accounts, login := &l.server.accounts, account.Registration{Identity: o.login}
	err := l.server.accountWorkers.Submit(&k.Conn, func() func() {
		ctx, cancel := context.WithTimeout(context.Background(), accountTimeout)
		defer cancel()
		x, _, err := accounts.Login(ctx, login, true)
		return func() {
			switch {
			case k.State != conns.Greeting || k.opening == nil:
				k.opening = nil
			case err != nil:
				l.refuseHello(k, err)
			default:
				l.openAs(k, x.User)
			}
		}
	})
	if err != nil {
		l.refuseHello(k, err)
	}
}

const (
	// accountTimeout is how long it may take to create or check an account.
	accountTimeout = 10 * time.Second
	// accountsAtOnce limits concurrent logins that create an account or run a script hook. Each
	// hook and shard has a much lower limit of its own, so a slow one cannot block other logins.
	accountsAtOnce = 1 << 14
)

// openSession asks the user's slot to resume the session that hello named, or to open
// one.
func (l *Loop) openSession(k *Client) {
	o := k.opening
	if len(l.detaching) > DetachesMax {
		e := fault.New(fault.ResourceExhausted,
			"too many disconnects are waiting to be stored: connect again later")
		e.Retry = l.server.options.ReconnectAfter
		l.refuseHello(k, e)
		return
	}
	var err error
	next := session.SecretOf(o.secret[:])
	if k.Protocol() != nil {
		next = session.Secret{} // sessions of other protocols cannot be resumed
	}
	if o.resume != nil {
		r := session.ResumeRequest{
			User: k.User, Session: o.resume.Session, Origin: l.server.options.Origin,
			Conn: k.Number(), Secret: session.SecretOf(o.resume.Secret[:]), Next: next,
			Refresh: o.spend, RefreshUntil: o.spendUntil, Grant: o.grant, Rejoins: o.rejoins,
		}
		if o.move != nil {
			r.Move = o.move.fingerprint()
		}
		err = l.command(k.Number(), &k.User, session.KindResume, &r)
	} else {
		r := session.OpenRequest{
			User: k.User, Origin: l.server.options.Origin, Conn: k.Number(), Secret: next,
			Server: k.Is(conns.IsServer), Spend: o.spend, SpendUntil: o.spendUntil, Known: o.known,
			Single: l.server.options.SingleSession && !k.Is(conns.IsServer),
			Status: openingStatus(k),
		}
		if o.known == session.ByLogin {
			r.Login = session.Login{ID: o.grant.Login, Version: o.grant.Version}
		} else {
			r.Grant = o.grant
		}
		if !r.Server {
			r.Only = l.server.options.Only
		}
		if r.EndsOthers() && o.comesBack && o.ended != nil {
			r.Left = o.ended.Session
		}
		if err = l.command(k.Number(), &k.User, session.KindOpen, &r); err == nil {
			l.noticeExits()
			l.release(k)
		}
	}
	if err != nil {
		l.refuseHello(k, err)
		return
	}
	k.Mark(bound, true)
}

func openingStatus(k *Client) session.Status {
	if t, has := k.Translator().(interface{ OpeningStatus() session.Status }); has {
		return t.OpeningStatus()
	}
	return session.NoStatus
}

// command queues one of the gateway's session commands for a user's slot.
func (l *Loop) command(number uint64, user *grid.ID, kind grid.Kind, r grid.Request) error {
	l.scratch = r.Append(pack.AppendArray(l.scratch[:0], r.Fields()))
	err := l.Shards.Write(grid.SlotOf(user[:]), kind, grid.RequestID{}, l.scratch,
		grid.Ref{Conn: number, Kind: kind})
	if err == nil {
		l.Staged = true
	}
	return err
}

// SettleSession handles the i-th shard result in out if it answers one of the gateway's own session
// commands or queries. For a client's request, it returns false.
func (l *Loop) SettleSession(out *grid.Outcomes, i int) (ours bool) {
	ref := out.Refs[i]
	if !isGatewayKind(ref.Kind) {
		return false
	}
	k := sessionOf(l.Find(ref.Conn)) // nil if the connection has closed
	body, err := outcome(out, i)
	if ref.Kind == session.KindOpen || ref.Kind == session.KindResume {
		l.window.finish(ref.Conn, time.Duration(l.Nanos()))
	}
	switch {
	case ref.Kind == session.KindBound:
		if l.recheck.answered(ref.Conn) {
			err = errOldAnswer
		}
		l.rechecked(k, ref.Slot, body, err)
	case ref.Kind == session.KindRelease:
	case ref.Kind == session.KindDetach:
		l.detached(ref.Conn, err)
	case ref.Kind == session.KindConfirm:
		if k != nil && err != nil && fault.Of(err).Retry > 0 {
			k.Mark(unconfirmed, true) // retry when the client's next frame arrives
		}
	case ref.Kind == session.KindKnows:
		if k != nil {
			l.nameAcknowledged(k, err)
		}
	case k == nil:
		l.openedLate(ref.Conn)
	default:
		l.opened(k, ref.Kind, body, err)
	}
	return true
}

// outcome returns the reply body or error of the i-th result in o.
func outcome(o *grid.Outcomes, i int) ([]byte, error) {
	if o.Err != nil {
		return nil, o.Err
	}
	status, body := o.Body(i)
	if status == byte(fault.OK) {
		return body, nil
	}
	in := pack.NewCursor(body)
	return nil, fault.Read(&in)
}

// opened continues the handshake after the user's slot has answered.
func (l *Loop) opened(k *Client, kind grid.Kind, reply []byte, err error) {
	o := k.opening
	if k.State != conns.Greeting || o == nil {
		k.opening = nil // the connection is closing, which will detach the session
		return
	}
	if kind == session.KindResume && fault.CodeOf(err) == fault.NotFound && o.move == nil {
		k.Mark(bound, false)
		if o.expired != nil {
			l.refuseHello(k, o.expired)
			return
		}
		o.resume, o.ended = nil, o.resume
		l.openSession(k)
		return
	}
	var streams []string
	in := pack.NewCursor(reply)
	switch {
	case err != nil:
		k.Mark(bound, fault.Of(err).Unknown)
	case kind == session.KindResume:
		var r session.ResumeReply
		r, err = session.DecodeResumeReply(&in)
		k.Session, k.Names, streams = o.resume.Session, r.Names, r.Keys
		l.sanction(k, sanction{r.Shadowed, r.MutedUntil})
		l.Resumed.Add(1)
	default:
		var r session.OpenReply
		r, err = session.DecodeOpenReply(&in)
		if err == nil && r.Session == 0 {
			l.openElsewhere(k, r.User)
			return
		}
		if openingStatus(k) != session.NoStatus {
			streams = []string{string(grid.StatusKey(nil, k.User))}
		}
		k.Session, k.Names = r.Session, r.Names
		l.sanction(k, sanction{r.Shadowed, r.MutedUntil})
	}
	if err == nil && o.move != nil {
		l.awaitHandOver(k, streams)
		return
	}
	if err = cmp.Or(err, l.Refusal(k)); err != nil { // the game may have closed meanwhile
		l.refuseHello(k, err)
		return
	}
	k.opening = nil
	k.TranslateAs(k.Username)
	l.welcome(k, o, streams)
}

// ConfirmWelcome tells the user's slot that the client received its new tokens, if that is still
// unconfirmed. It is called for each frame after the welcome.
func (l *Loop) ConfirmWelcome(k *Client) {
	if k.Is(unconfirmed) {
		l.confirmWelcome(k)
	}
}

func (l *Loop) confirmWelcome(k *Client) {
	r := l.binding(k)
	err := l.command(k.Number(), &k.User, session.KindConfirm, &r)
	k.Mark(unconfirmed, err != nil)
}
