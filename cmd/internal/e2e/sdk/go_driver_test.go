package sdk_test

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/netio/client"
)

// goPlayer runs one player's commands with the Go SDK.
type goPlayer struct {
	*client.Client
	emit func(format string, args ...any)
	ctx  context.Context
	// calls is the context of the commands that "abort" cancels.
	calls context.Context
	abort context.CancelFunc

	mu      sync.Mutex
	streams map[string]*client.Stream
	room    *client.Room
	match   *client.Match
	party   *client.Party
	view    turn.View
}

// trustedBy returns the certificates that a driver's environment names.
func trustedBy(t *testing.T, env []string) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, variable := range env {
		if file, is := strings.CutPrefix(variable, "TRUSTED_CERTIFICATE="); is {
			text, err := os.ReadFile(file)
			program.Must(t, err)
			pool.AppendCertsFromPEM(text)
		}
	}
	return pool
}

func newGoDriver(t *testing.T, receive func(answer), env []string) func(request) {
	trusted := trustedBy(t, env)
	var players sync.Map
	t.Cleanup(func() {
		for _, p := range players.Range {
			go p.(*goPlayer).Close() // this waits if the server is gone
		}
	})
	return func(r request) {
		go func() {
			a := answer{ID: r.ID}
			var err error
			if p, connected := players.Load(r.Player); connected {
				a.Value, err = p.(*goPlayer).run(r.Do, append(r.Args, "", "", ""))
			} else {
				p := &goPlayer{ctx: t.Context(), streams: map[string]*client.Stream{}}
				p.emit = func(format string, args ...any) {
					receive(answer{Player: r.Player, Value: fmt.Sprintf(format, args...)})
				}
				if a.Value, err = p.connect(r.Args, trusted); err == nil {
					players.Store(r.Player, p)
				}
			}
			if err != nil {
				e := fault.Of(err)
				a.Error = &failure{e.Code.String(), e.Message, e.Reason, e.Unknown}
			}
			receive(a)
		}()
	}
}

func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

func id(text string) grid.ID {
	id, _ := grid.ParseID(strings.Split(text, ".")[0])
	return id
}

var savedSessions sync.Map // by login.store

func (p *goPlayer) connect(a []string, trusted *x509.CertPool) (_ string, err error) {
	var secure *tls.Config
	addrs, usesTLS := strings.CutPrefix(a[0], "tls://")
	if usesTLS {
		secure = &tls.Config{RootCAs: trusted}
	}
	patience := time.Duration(number(a[5])) * time.Millisecond
	p.calls, p.abort = context.WithCancel(p.ctx)
	saved, _ := savedSessions.LoadOrStore(a[7], []byte(nil))
	p.Client, err = client.Dial(p.ctx, addrs, client.Options{
		Resume: saved.([]byte), GameVersion: "1.5", TLS: secure,
		Credential: map[string]client.Credential{"device": client.Device(a[2]), "custom": client.Custom(a[2]),
			"jwt": client.JWT(a[2]), "email": client.Email(a[2], a[3], "defaultkey")}[a[1]],
		HelloIn: patience, PingEvery: patience, Patience: time.Duration(number(a[6])) * time.Millisecond,
		Disconnected: func(_ *client.Client, why error) {
			if client.Retryable(why) {
				p.emit("state reconnecting")
			} else {
				p.emit("state closed")
			}
		},
		Reconnected: func(_ *client.Client, resumed bool) {
			if p.emit("state connected"); !resumed {
				p.emit("sessionLost")
			}
		},
		Notified: func(_ *client.Client, all []notification.Notification) {
			for _, n := range all {
				p.emit("notification %s", n.Subject)
			}
		},
	})
	if err != nil {
		return "", err
	}
	if a[7] != "" {
		savedSessions.Store(a[7], p.State())
	}
	return p.User().String(), nil
}

// watch reports a stream's events.
func (p *goPlayer) watch(kind string, s *client.Stream) {
	for away := map[grid.SessionID]bool{}; ; {
		e, err := s.Next(p.ctx)
		message, isNamed := e.Named()
		switch {
		case err != nil:
			if p.emit("%s close", kind); fault.Of(err).Reason != "" {
				p.emit("ended %s %s %s", kind, fault.Of(err).Reason, (&client.Match{Stream: s}).Result())
			}
			return
		case e.Kind == client.PresenceChanged:
			for _, m := range e.Presence.Updated {
				if m.Away != away[m.Session] {
					away[m.Session] = m.Away
					p.emit("presence %s %s %s", kind, map[bool]string{true: "away", false: "back"}[m.Away], m.User)
				}
			}
		case e.Kind == client.MessageSent:
			p.emit("message %d %s", e.Message.Seq, e.Message.Content)
		case e.Kind == client.MessageChanged:
			p.emit("change %d %s", e.Message.Seq, e.Message.Content)
		case e.Kind == client.MessagesGone:
			p.emit("gone %d", e.Gone)
		case e.Kind == client.NumbersReset:
			p.emit("reset %d", e.After)
		case e.Kind == client.Signaled:
			p.emit("signal %s", e.Signal.Content)
		case e.Kind == client.Seated:
			p.emit("seated %s %s", e.Seats.Module, e.Seats.Code)
		case isNamed && message.Error != "":
			p.emit("error the match has rejected the message %q: %s", message.Name, message.Error)
		case isNamed:
			p.emit("named %s %s", message.Name, message.JSON())
		case e.Kind == client.DataReceived:
			p.emit("%s data %d %s", kind, e.Data.OpCode, e.Data.Data)
		case e.Kind == client.SharedChanged:
			p.emit("shared %s", (&client.Match{Stream: s}).Shared().JSON())
		case e.Kind == client.JoinAsked:
			p.emit("request %016x", uint64(e.Member.Session))
		case e.Kind == client.TurnChanged:
			p.see(e.View)
		}
	}
}

func (p *goPlayer) see(v turn.View) turn.View {
	p.mu.Lock()
	defer p.mu.Unlock()
	if v.Turn > p.view.Turn {
		p.view = v
	}
	return p.view
}

// join joins a stream, or creates one if the name is empty, and returns its id.
func (p *goPlayer) join(ctx context.Context, kind, name, option string) (_ string, err error) {
	var s *client.Stream
	var room *client.Room
	switch {
	case kind == "room":
		room, err = p.Join(ctx, name, client.JoinOptions{FromStart: option != ""})
	case kind == "direct":
		kind = "room"
		room, err = p.JoinDirect(ctx, id(name), client.JoinOptions{})
	case kind == "group":
		kind = "room"
		room, err = p.JoinGroupRoom(ctx, id(name), client.JoinOptions{})
	case kind == "match" && name == "":
		p.match, err = p.CreateMatch(ctx)
	case kind == "match":
		p.match, err = p.JoinMatchWith(ctx, id(name), map[string]string{"pass": option})
	case kind == "play":
		kind = "match"
		p.match, err = p.Play(ctx, name, client.PlayOptions{Code: option})
	case kind == "playExisting" || kind == "playNew":
		o := client.PlayOptions{Code: option, Existing: kind == "playExisting", NewCode: kind == "playNew"}
		kind = "match"
		p.match, err = p.Play(ctx, name, o)
	case kind == "playMode":
		kind = "match"
		p.match, err = p.Play(ctx, name, client.PlayOptions{Options: map[string]string{"mode": option}})
	case kind == "watch":
		kind = "match"
		p.match, err = p.Watch(ctx, client.WatchTarget{ID: id(name), Code: option})
	case kind == "watchCode":
		kind = "match"
		p.match, err = p.Watch(ctx, client.WatchTarget{Module: name, Code: option})
	case kind == "partyPlayNew":
		kind = "match"
		p.match, err = p.party.Play(ctx, name, client.PlayOptions{NewCode: true})
	case kind == "partyPlay":
		kind = "match"
		p.match, err = p.party.Play(ctx, name, client.PlayOptions{Code: option})
	case kind == "party" && name == "":
		p.party, err = p.CreateParty(ctx, party.Settings{Open: option == "open", Size: 4})
	case kind == "party":
		p.party, err = p.JoinParty(ctx, id(name))
	case kind == "turn":
		s, err = p.WatchTurnMatch(ctx, id(name))
	}
	switch {
	case err != nil:
		return "", err
	case kind == "room":
		s, p.room = room.Stream, room
	case kind == "match":
		s, name = p.match.Stream, p.match.ID().String()
	case kind == "party":
		s, name = p.party.Stream, p.party.ID().String()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.streams[kind] = s
	go p.watch(kind, s)
	return name, nil
}

func (p *goPlayer) stream(kind string) *client.Stream {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.streams[kind]
}

func (p *goPlayer) run(do string, a []string) (string, error) {
	ctx := p.ctx
	switch do {
	case "session":
		return fmt.Sprintf("%016x", uint64(p.Session())), nil
	case "close":
		return "", p.Close()
	case "abort":
		p.abort()
		return "", nil
	case "submit":
		r, err := p.Submit(p.calls, leaderboard.SubmitRequest{Board: a[0], Score: number(a[1])})
		return fmt.Sprint(r.Score), err
	case "call":
		if a[2] == "idempotent" {
			return p.CallFunction(p.calls, a[0], a[1])
		}
		return p.CallFunctionOnce(p.calls, a[0], a[1])
	case "save":
		acks, err := p.WriteObjects(ctx, storage.Object{Collection: "saves", Key: a[0], Value: a[1], Version: a[2]})
		return append(acks, storage.Ack{})[0].Version, err
	case "load":
		all, err := p.ReadObjects(ctx, storage.ObjectID{Collection: "saves", Key: a[0], Owner: p.User()})
		return append(all, storage.Object{})[0].Value, err
	case "matchmake", "matched":
		return p.matchmake(do == "matchmake", a[0], int(number(a[1])))
	case "setStatus":
		if s := p.stream("status"); s != nil {
			return "", s.SetStatus(ctx, a[0])
		}
		s, err := p.TrackStatus(ctx, a[0])
		p.streams["status"] = s
		return "", err
	case "follow":
		s, err := p.FollowAll(ctx, []grid.ID{id(a[0])})
		p.streams["followed"] = append(s, nil)[0]
		return "", err
	case "status":
		page, err := p.stream("followed").Presences(ctx, 0, 1)
		if len(page.Members) == 0 {
			return "offline", err
		}
		return page.Members[0].Status, err
	}
	return p.runOnStream(do, a)
}

func (p *goPlayer) runOnStream(do string, a []string) (string, error) {
	switch ctx := p.ctx; do {
	case "join":
		return p.join(ctx, a[0], a[1], a[2])
	case "cancelJoin":
		brief, cancel := context.WithTimeout(ctx, time.Duration(number(a[2]))*time.Millisecond+100*time.Microsecond)
		_, err := p.join(brief, a[0], a[1], "")
		if cancel(); err == nil {
			_ = p.stream(a[0]).Leave(brief) // leaves in the background
		}
		if a[3] == "" {
			return "", nil
		}
		return p.join(ctx, a[0], a[1], "")
	case "leave":
		if a[0] == "party" {
			return "", p.party.Leave(ctx)
		}
		return "", p.stream(a[0]).Leave(ctx)
	case "members":
		page, err := p.stream(a[0]).Presences(ctx, 0, 100)
		var users []string
		for _, m := range page.Members {
			users = append(users, m.User.String())
		}
		return strings.Join(slices.Sorted(slices.Values(users)), " "), err
	case "say":
		r, err := p.room.Send(ctx, a[0])
		return fmt.Sprint(r.Seq), err
	case "edit":
		_, err := p.room.Update(ctx, uint64(number(a[0])), a[1])
		return "", err
	case "signal":
		return "", p.room.Signal(ctx, a[0])
	case "send":
		if a[0] == "party" {
			return "true", p.party.Send(ctx, number(a[1]), []byte(a[2]))
		}
		return "true", p.match.Send(ctx, number(a[1]), []byte(a[2]))
	case "tell":
		var value any
		_ = json.Unmarshal([]byte(a[1]), &value)
		return "true", p.match.SendMessage(ctx, a[0], value)
	case "ask":
		var value any
		_ = json.Unmarshal([]byte(a[1]), &value)
		answer, err := p.match.Call(p.calls, a[0], value)
		return fmt.Sprintf("%s %s", answer.JSON(), p.match.Shared().JSON()), err
	case "askMany":
		return p.askMany(int(number(a[0]))), nil
	case "accept", "decline":
		session, _ := strconv.ParseUint(a[0], 16, 64)
		if do == "accept" {
			return "", p.party.Accept(ctx, grid.SessionID(session))
		}
		return "", p.party.Remove(ctx, grid.SessionID(session))
	case "leading":
		state, err := p.party.Get(ctx)
		return fmt.Sprint(state.Leader == p.Session()), err
	case "code":
		return p.match.Code(), nil
	case "spectating":
		return fmt.Sprint(p.match.IsSpectator()), nil
	case "shared":
		return string(p.match.Shared().JSON()), nil
	case "view":
		return p.see(turn.View{}).Data, nil
	case "play":
		last := p.see(turn.View{})
		v, err := p.PlayTurn(ctx, turn.PlayRequest{Match: last.Match, Turn: last.Turn, Data: []byte(a[0])})
		return p.see(v).Data, err
	}
	return "", fault.New(fault.Unimplemented, "the driver has no command %s", do)
}

// askMany sorts its results, because goroutines make their calls in any order.
func (p *goPlayer) askMany(count int) string {
	results := make([]string, count)
	var all sync.WaitGroup
	for i := range count {
		all.Go(func() {
			answer, err := p.match.Call(p.ctx, "add", nil)
			results[i] = string(answer.JSON())
			if err != nil {
				results[i] = fault.CodeOf(err).String()
				p.emit("refused %s", results[i])
			}
		})
	}
	all.Wait()
	slices.SortFunc(results, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	return strings.Join(results, " ")
}

func (p *goPlayer) matchmake(add bool, pool string, size int) (_ string, err error) {
	ticket := matchmaker.Ticket{Query: "+properties.pool:" + pool, Properties: `{"pool":"` + pool + `"}`,
		Min: size, Max: size}
	if add && p.stream("party") != nil {
		_, err = p.party.AddTicket(p.calls, ticket)
	} else if add {
		_, err = p.AddTicket(p.calls, ticket)
	}
	if err != nil {
		return "", err
	}
	m, err := p.Matched(p.calls)
	return m.Match.String(), err
}
