package sim

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/authoritative/defined"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/share"
)

// The quiz is the defined match of the scenarios in seats_test.go. Each player sends the numbers 1, 2, 3…, and the
// game tells only that player about them. It has no timers, so it ends only with its last player.

const (
	quizModule = "quiz"
	quizCode   = "FRIDAY"
	quizSeats  = 4
	// quizRate is low, so that inputs are queued whenever the match moves.
	quizRate       = 4
	quizCheckpoint = time.Second

	// privateMark is in all data that a game gives to single players.
	privateMark = "for your eyes only"
)

var quizRules = authoritative.Rules{MaxPlayers: quizSeats, MaxSpectators: 2, Offered: true, Defined: true}

// quizLog is what a scenario knows of its match. It is safe for concurrent use.
type quizLog struct {
	mu       sync.Mutex
	host     *node           // that has run the latest tick
	state    quizState       // after that tick
	mayLeave map[string]bool // by user
	isLossy  bool            // a crash may have lost inputs

	isDurable bool // set before the quiz starts
}

// quizState is the state of the game. Its maps are by user.
type quizState struct {
	Ticks  int
	Heard  map[string]int // the latest input of everyone who has ever joined
	Seated map[string]bool
}

func (q *quizLog) noteTick(on *node, s quizState) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.host = on
	q.state = quizState{s.Ticks, maps.Clone(s.Heard), maps.Clone(s.Seated)}
}

func (q *quizLog) latest() (host *node, _ quizState) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.host, q.state
}

func (q *quizLog) allowLeave(user grid.ID) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.mayLeave == nil {
		q.mayLeave = map[string]bool{}
	}
	q.mayLeave[user.String()] = true
}

func (q *quizLog) allowsLeave(user string) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.mayLeave[user]
}

func (q *quizLog) allowLoss() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.isLossy = true
}

func (q *quizLog) allowsLoss() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.isLossy
}

// quizmaster is an authoritative.Handler that binds the quiz to package defined.
type quizmaster struct {
	w     *world
	node  *node
	host  authoritative.Dispatcher
	rules *defined.Match
	state quizState
}

type savedQuiz struct {
	Rules defined.State
	Game  quizState
}

func (m *quizmaster) Rules() authoritative.Rules {
	rules := quizRules
	rules.Durable = m.w.quiz.isDurable
	return rules
}

func (m *quizmaster) open(s savedQuiz) {
	m.state = s.Game
	m.rules = defined.New(defined.Options{Game: quizGame{m}, Host: m.host, Log: m.w.log}, s.Rules)
}

func (m *quizmaster) Init([]byte) (authoritative.Settings, error) {
	m.open(savedQuiz{Game: quizState{Heard: map[string]int{}, Seated: map[string]bool{}}})
	return authoritative.Settings{Rate: quizRate, Checkpoint: quizCheckpoint}, nil
}

func (m *quizmaster) Save() ([]byte, error) { return json.Marshal(savedQuiz{m.rules.Save(), m.state}) }

func (m *quizmaster) Restore(_ int64, _ authoritative.Settings, state []byte) error {
	var saved savedQuiz
	err := json.Unmarshal(state, &saved)
	m.w.log.Info("restore the quiz", "node", m.node.index, "state", string(state))
	m.open(saved)
	return err
}

func (m *quizmaster) JoinAttempt(_ int64, who *authoritative.Applicant) (bool, string, error) {
	m.rules.Advance()
	accepted, reason := m.rules.Attempt(presenceOf(who.Player))
	return accepted, reason, nil
}

func (m *quizmaster) Join(_ int64, who []authoritative.Player) error {
	m.rules.Advance()
	for _, p := range who {
		m.rules.Join([]defined.Presence{presenceOf(p)})
	}
	return nil
}

func (m *quizmaster) Leave(_ int64, who []authoritative.Leaver) error {
	m.rules.Advance()
	for _, p := range who {
		m.rules.Leave(p.User.String())
	}
	return nil
}

func (*quizmaster) HandlesAway() bool { return true }

func (m *quizmaster) Away(_ int64, who []authoritative.Player, away bool) error {
	m.rules.Advance()
	for _, p := range who {
		m.rules.SetAway(presenceOf(p), away)
	}
	return nil
}

func (m *quizmaster) Loop(_ int64, inputs []authoritative.Input) error {
	for _, in := range inputs {
		m.w.failIf(in.OpCode == opHeckle, "the game gets an input of the spectator %v", in.Sender)
	}
	m.rules.Advance()
	m.rules.Tick(quizInputs{m, inputs})
	m.w.quiz.noteTick(m.node, m.state)
	return nil
}

func (*quizmaster) Signal(int64, string) (string, error) { return "", nil }
func (*quizmaster) Terminate(int64) error                { return nil }
func (*quizmaster) Shares() (decimals int, shares bool)  { return share.Exact, true }

// Share also gives a part to players who have left, as a careless game does. Such a user may be watching now.
func (m *quizmaster) Share(p *share.Parts) error {
	for _, user := range slices.Sorted(maps.Keys(m.state.Heard)) {
		if err := sharePrivately(p, user, m.state.Ticks); err != nil {
			return err
		}
	}
	return p.All("ticks", func(w *share.Writer) { w.JSON([]byte(strconv.Itoa(m.state.Ticks))) })
}

// sharePrivately gives a user a part that has privateMark.
func sharePrivately(p *share.Parts, user string, version int) error {
	text := toJSON(fmt.Sprint(version, " ", privateMark))
	return p.To([]string{user}, "private", func(w *share.Writer) { w.JSON([]byte(text)) })
}

// quizGame implements defined.Game.
type quizGame struct{ *quizmaster }

func (quizGame) SetTime(int64)            {}
func (quizGame) PutPlayer(defined.Player) {}
func (quizGame) DropPlayer(string)        {}
func (quizGame) Away(string)              {}
func (quizGame) Back(string)              {}
func (quizGame) Timer(defined.Timer)      {}
func (g quizGame) Tick()                  { g.state.Ticks++ }

func (quizGame) Accept(defined.Player) (bool, string, *defined.Failure) { return true, "", nil }

func (g quizGame) Join(user string) *defined.Failure {
	g.state.Seated[user] = true
	g.state.Heard[user] = 0
	return nil
}

func (g quizGame) Leave(user string) {
	g.w.failIf(!g.w.quiz.allowsLeave(user), "the player %s has lost the seat", user)
	delete(g.state.Seated, user)
}

// quizInputs implements defined.Inputs.
type quizInputs struct {
	*quizmaster
	all []authoritative.Input
}

func (q quizInputs) Len() int      { return len(q.all) }
func (quizInputs) IsCall(int) bool { return false }

func (q quizInputs) Sender(i int) (string, grid.SessionID) {
	return q.all[i].Sender.String(), q.all[i].Session
}

func (q quizInputs) Deliver(i int, user string) (string, *defined.Failure) {
	number, _ := strconv.Atoi(string(q.all[i].Data)) // an invalid one is 0, which fails below
	last := q.state.Heard[user]
	isNext := number == last+1
	isAfterLoss := number > last && q.w.quiz.allowsLoss()
	q.w.failIf(!isNext && !isAfterLoss, "the match gets input %d of %s after input %d", number, user, last)
	q.state.Heard[user] = number
	answer := match.DataEvent{OpCode: opAnswer, Data: fmt.Append(nil, number, " ", privateMark)}
	q.host.Broadcast(answer, []grid.SessionID{q.all[i].Session})
	return "", nil
}
