package golang

import (
	"errors"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/defined"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/script"
)

// definedGame implements defined.Game and defined.Inputs.
type definedGame[State any] struct{ *definedMatch[State] }

func (g definedGame[State]) Save() []byte {
	saved, _ := g.handler.Save() // the next checkpoint reports the error
	return saved
}

func (g definedGame[State]) GoBackTo(saved []byte) {
	_, state := splitSaved(saved)
	_, err := g.load(state)
	must(err)
	if restore := g.definition.Restore; restore != nil && g.definition.hasUnsavedFields {
		restore(&g.match)
	}
}

func (g definedGame[State]) Flush() { g.dispatcher.begin() }

func (definedGame[State]) SetTime(int64) {} // Match.Elapsed reads it from the rules

func (g definedGame[State]) PutPlayer(p defined.Player) {
	if g.players[p.User] == nil {
		g.players[p.User] = new(Player)
	}
	*g.players[p.User] = gamePlayer(p)
}

func gamePlayer(p defined.Player) Player {
	return Player{ID: p.User, Name: p.Name, Away: p.Away, Party: p.Party}
}

func (g definedGame[State]) DropPlayer(user string) { delete(g.players, user) }

// failureOf runs a callback that one player can make fail.
func failureOf(callback func() error) *defined.Failure {
	err := guard(callback)
	if err == nil {
		return nil
	}
	if e, is := errors.AsType[*script.Error](err); is {
		return &defined.Failure{Text: e.Message, Detail: strings.Join(e.Trace, "\n")}
	}
	return &defined.Failure{Text: err.Error()}
}

func (g definedGame[State]) Accept(p defined.Player) (bool, string, *defined.Failure) {
	if g.definition.Accept == nil {
		return true, "", nil
	}
	var refusal error // an ordinary answer, unlike a panic
	failure := failureOf(func() error {
		refusal = g.definition.Accept(&g.match, new(gamePlayer(p)), g.applicant.Options)
		return nil
	})
	if refusal != nil {
		return false, refusal.Error(), nil
	}
	return true, "", failure
}

func (g definedGame[State]) Join(user string) *defined.Failure {
	if g.definition.Join == nil {
		return nil
	}
	var options map[string]string
	if g.applicant.User == user {
		options = g.applicant.Options
	}
	return failureOf(func() error { return g.definition.Join(&g.match, g.players[user], options) })
}

func (g definedGame[State]) Leave(user string) {
	p := g.players[user]
	g.DropPlayer(user)
	g.tell(g.definition.Leave, p)
}

func (g definedGame[State]) Away(user string) { g.tell(g.definition.Away, g.players[user]) }
func (g definedGame[State]) Back(user string) { g.tell(g.definition.Back, g.players[user]) }

func (g definedGame[State]) tell(callback func(*Match[State], *Player), p *Player) {
	if callback != nil {
		callback(&g.match, p)
	}
}

func (g definedGame[State]) Timer(t defined.Timer) {
	data, err := named.Parse(g.timerData[t.ID])
	must(err)
	delete(g.timerData, t.ID)
	run := g.definition.Timers[t.Name]
	if run == nil {
		g.match.Log.Warn("the timer %s is due, but this version of the match does not have it",
			t.Name)
		return
	}
	run(&g.match, data)
}

func (g definedGame[State]) Tick() {
	if tick := g.definition.Tick; tick != nil {
		tick(&g.match, 1/float64(g.handler.rate.Load())) // a restored match keeps its rate
	}
}

func (g definedGame[State]) Len() int { return len(g.inputs) }

func (g definedGame[State]) Sender(i int) (string, grid.SessionID) {
	p := presenceOf(g.inputs[i])
	return p.User, p.Session
}

func (g definedGame[State]) IsCall(i int) bool { return g.inputs[i].GetOpCode() == named.OpCall }

func (g definedGame[State]) Deliver(i int, user string) (string, *defined.Failure) {
	message, err := named.ParseInput(g.inputs[i].GetOpCode(), g.inputs[i].GetData())
	if err != nil {
		return "", &defined.Failure{Text: err.Error()}
	}
	handle := g.definition.Messages[message.Name]
	if handle == nil {
		return message.Name, &defined.Failure{Text: "the match has no message with this name"}
	}
	g.answer = nil
	failure := failureOf(func() error {
		if err := handle(&g.match, g.players[user], message); err != nil || !g.IsCall(i) {
			return err
		}
		return g.sendAnswer(i, message.Name)
	})
	return message.Name, failure
}

func (g definedGame[State]) sendAnswer(call int, name string) error {
	answer, err := named.Encode(name, g.answer)
	if err == nil {
		err = g.dispatcher.node.Limits().CheckData(len(answer))
	}
	if err == nil {
		g.rules.Answer(call, answer)
	}
	return err
}
