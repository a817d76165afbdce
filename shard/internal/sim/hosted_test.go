package sim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// The players compete for one code, and for fewer seats than there are players.
const (
	hostedCode  = "SIM"
	hostedLimit = 2
)

// hostedTerm names one term of a hosted match.
type hostedTerm struct {
	key  string
	term uint64
}

// hostedRevision names one revision of a hosted match's settings.
type hostedRevision struct {
	key      string
	revision uint64
}

// isModelled reports whether players track their membership of a stream. Parties and hosted matches can remove a
// session at any time, so they are checked separately.
func isModelled(key string) bool {
	return grid.StreamKind(key[0]) != grid.StreamParty && match.SortOfKey(key) != match.Hosted
}

// visitHosted performs a random operation on the hosted match, or creates it.
func (p *player) visitHosted() {
	reply, err := p.serve(hosted.KindFind, &hosted.FindRequest{Code: hostedCode})
	isNew := err != nil
	if isNew {
		reply, err = p.serve(hosted.KindCreate, &hosted.CreateRequest{
			Limit: hostedLimit, Code: hostedCode, Public: true, Handover: p.rand.IntN(4) > 0, WaitMs: 300})
	}
	if err != nil {
		return
	}
	found, err := hosted.Find.Decode(new(pack.NewCursor(reply)))
	p.w.failIf(err != nil, "decode a hosted match: %v", err)
	key := string(match.Key(found.ID))
	one := &hosted.Request{ID: found.ID}
	switch dice := p.rand.IntN(12); {
	case isNew || dice < 6:
		_, _ = p.serve(session.KindEnter, &session.TrackRequest{Key: key})
		p.getApproval(found.ID)
	case dice < 9:
		p.send(session.KindUntrack, &session.UntrackRequest{Key: key})
	case dice == 9:
		target := p.w.players[p.rand.IntN(len(p.w.players))].session()
		p.send(hosted.KindRemove, &hosted.RemoveRequest{ID: found.ID, Session: cmp.Or(target, 1)})
	case dice == 10:
		p.send(hosted.KindClose, one)
	default:
		_, _ = p.serve(hosted.KindList, &hosted.ListRequest{})
	}
	p.useSnapshot(one)
	p.changeSettings(one)
}

// changeSettings tries to change the match, whoever the host is. It mostly opens it, so that others can still join.
func (p *player) changeSettings(one *hosted.Request) {
	if p.rand.IntN(3) > 0 {
		return
	}
	reply, err := p.ask(grid.Leader, hosted.KindGet, one)
	if err != nil {
		return
	}
	r := &hosted.UpdateRequest{ID: one.ID, Term: p.w.sawHost(reply).Term, Open: new(p.rand.IntN(8) > 0),
		Public: new(p.rand.IntN(2) == 0), Label: new(fmt.Sprint(p.rand.IntN(100))), Limit: new(hostedLimit)}
	if p.rand.IntN(8) == 0 {
		r.Limit = new(1)
	}
	p.sendUnlessRefused(hosted.KindUpdate, r)
}

// sendUnlessRefused sends a command that the gateway may refuse, for its rate or its feature level.
func (p *player) sendUnlessRefused(kind grid.Kind, r request) {
	op := p.ops[kind]
	key, body, err := op.Accept(&p.caller, new(pack.NewCursor(r.Append(nil))), r.Fields(), nil)
	if err == nil {
		p.w.count(op.Name, 1)
		p.attempt(op.Kind, grid.SlotOf(key), grid.RequestID{}, body)
	}
}

// getApproval lets a backend approve the player, who can then become the host.
func (p *player) getApproval(id grid.ID) {
	r := &hosted.ApproveRequest{ID: id, Session: p.caller.Session}
	p.caller.Server = true
	defer func() { p.caller.Server = false }()
	p.send(hosted.KindApprove, r)
}

// useSnapshot stores the player's term and session, whoever the host is. A host must load only what a host has stored.
func (p *player) useSnapshot(one *hosted.Request) {
	reply, err := p.ask(grid.Leader, hosted.KindGet, one)
	if err != nil {
		return
	}
	h := p.w.sawHost(reply)
	reply, err = p.ask(grid.Leader, hosted.KindLoad, one)
	if err == nil {
		loaded, err := hosted.Load.Decode(new(pack.NewCursor(reply)))
		p.w.failIf(err != nil, "decode a snapshot: %v", err)
		if len(loaded.Data) > 0 {
			p.w.sawHost(loaded.Data)
			p.w.count("snapshots of hosts loaded", 1)
		}
	}
	claim := grid.AppendSession(grid.AppendStream(pack.AppendArray(nil, 3), h.Key), p.caller.Session)
	r := &hosted.StoreRequest{ID: one.ID, Term: h.Term, Data: pack.AppendUint(claim, h.Term)}
	p.sendUnlessRefused(hosted.KindStore, r)
}

// sawHost checks that each term of a match has one host and each revision one set of settings. It returns the decoded
// message.
func (w *world) sawHost(body []byte) hosted.Host {
	h, err := hosted.DecodeHost(new(pack.NewCursor(body)))
	w.failIf(err != nil, "decode a host: %v", err)
	earlier, wasSeen := w.hosts.LoadOrStore(hostedTerm{h.Key, h.Term}, h.Session)
	w.failIf(earlier != h.Session, "term %d of %x has the hosts %v and %v", h.Term, h.Key, earlier, h.Session)
	if !wasSeen && h.Term > 1 {
		w.count("hosts replaced", 1)
	}
	settings := h
	settings.Session = 0
	settings.Term = 0
	earlier, _ = w.hosts.LoadOrStore(hostedRevision{h.Key, h.Revision}, settings)
	w.failIf(earlier != settings, "one revision has the settings %+v and %+v", earlier, settings)
	return h
}

// hostedStrays describes a hosted match whose presences, limit or host disagree with the sessions, or returns "".
func (w *world) hostedStrays(on map[string][]grid.SessionID) string {
	p := w.players[0]
	p.caller.Server = true
	defer func() { p.caller.Server = false }()
	for _, key := range slices.Sorted(maps.Keys(on)) {
		if match.SortOfKey(key) != match.Hosted {
			continue
		}
		want := slices.Sorted(slices.Values(on[key]))
		got, isListed := p.present(key)
		reply, isRead := p.read(grid.Linearizable, hosted.KindGet, &hosted.Request{ID: grid.ID([]byte(key[1:]))})
		if !isListed || !isRead || reply == nil {
			return fmt.Sprintf("the hosted match of %v cannot be read", want)
		}
		host := w.sawHost(reply).Session
		if !slices.Equal(got, want) || len(got) > hostedLimit || !slices.Contains(got, host) {
			return fmt.Sprintf("%v hosts %v; on the stream are %v", host, got, want)
		}
	}
	return ""
}
