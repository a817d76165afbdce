package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/defined"
	"github.com/thronggrid/throng/grid/wallet"
)

// The card game is written as a game developer would write it with defineMatch. Players pay a stake to join, and draw
// cards that may cost or pay coins. The pot is paid out when the table has ended.

const (
	durableModule = "cards"
	plainModule   = "plain cards"

	// tableCode is the code of a private table. Most tables are public.
	tableCode = "LUCKY"

	tableSeats      = 3
	tableSpectators = 2
	stake           = 10
	turnSeconds     = 2
	// A table ends at movesMax moves, or after timeoutsMax turns in which nobody has drawn.
	movesMax    = 30
	timeoutsMax = 4
	// The cards are 1 to cardMax. The lowest ones cost coins, and the highest ones pay.
	cardMax    = 13
	costlyMax  = 3
	winningMin = 11
	// misdealEvery is how rarely a drawn card is followed by an error that ends the table.
	misdealEvery = 80
)

// table is the state of one game.
type table struct {
	Number   int // unique in the run
	Moves    []move
	Pot      int64
	Timeouts int
}

// move is one entry in a table's history.
type move struct {
	What  string
	User  string `json:",omitempty"`
	Call  callID `json:",omitzero"`
	Card  int    `json:",omitempty"`
	Coins int64  `json:",omitempty"` // that the user's wallet has gained
	Chain string // a hash of this move and all earlier ones
}

// callID identifies a call. It is also the call's value.
type callID struct {
	Caller string
	Number uint64
}

// view is what players are shown: a table's latest move.
type view struct {
	Table int
	Moves int
	Card  int
	Chain string
}

// payment is a change of a wallet. It is also the metadata of its entry in the ledger.
type payment struct {
	Table int
	For   string
	User  string
	Coins int64
}

func (t *table) view() view { return t.viewAt(len(t.Moves)) }

func (t *table) viewAt(moves int) view {
	last := t.Moves[moves-1]
	return view{Table: t.Number, Moves: moves, Card: last.Card, Chain: last.Chain}
}

// paymentFor returns the payment of the move at an index.
func (t *table) paymentFor(index int, m move) payment {
	return payment{Table: t.Number, For: fmt.Sprint("move ", index+1), User: m.User, Coins: m.Coins}
}

func toJSON(v any) string {
	text, _ := json.Marshal(v) // the game's types always encode
	return string(text)
}

// cardGame implements defined.Game.
type cardGame struct{ *dealer }

func (cardGame) SetTime(int64)            {}
func (cardGame) PutPlayer(defined.Player) {}
func (cardGame) DropPlayer(string)        {}
func (cardGame) Tick()                    {}

func (cardGame) Accept(defined.Player) (bool, string, *defined.Failure) { return true, "", nil }

func (g cardGame) Leave(user string) { g.play(move{What: "leave", User: user}) }
func (g cardGame) Away(user string)  { g.play(move{What: "away", User: user}) }
func (g cardGame) Back(user string)  { g.play(move{What: "back", User: user}) }

func (g cardGame) begin(number int) {
	g.table = table{Number: number, Moves: []move{{What: "begin"}}}
	g.rules.After(turnSeconds, "turn")
}

// Join takes the stake. The text of its failure is a view, so that a player can be shown a refusal that is undone.
func (g cardGame) Join(user string) *defined.Failure {
	m := move{What: "join", User: user, Coins: -stake}
	if g.payFor(&m) != nil {
		g.play(move{What: "refusal", User: user})
		return &defined.Failure{Text: toJSON(g.table.view())}
	}
	g.play(m)
	return nil
}

func (g cardGame) Timer(defined.Timer) {
	g.play(move{What: "timeout", Card: 1 + g.random.IntN(cardMax)})
	g.table.Timeouts++
	if g.table.Timeouts >= timeoutsMax {
		g.rules.End()
	}
	g.rules.After(turnSeconds, "turn")
}

var errMisdeal = errors.New("the game throws after a card")

// hit draws a card.
func (g cardGame) hit(user string, call callID) view {
	m := move{What: "hit", User: user, Call: call, Card: 1 + g.random.IntN(cardMax)}
	if m.Card <= costlyMax {
		m.Coins = -int64(m.Card)
	} else if m.Card >= winningMin {
		m.Coins = min(g.table.Pot, int64(m.Card-winningMin+1))
	}
	_ = g.payFor(&m) // a player who cannot pay gets the card for free
	g.play(m)
	if g.random.IntN(misdealEvery) == 0 {
		g.play(move{What: "misdeal"})
		g.w.casino.noteMisdeal(g.table.Number)
		panic(errMisdeal)
	}
	g.rules.Cancel("turn")
	g.rules.After(turnSeconds, "turn")
	return g.table.view()
}

// payFor moves the next move's coins between the pot and the wallet. If that does not happen, it sets them to 0.
func (g cardGame) payFor(m *move) (err error) {
	if m.Coins != 0 {
		err = g.pay(g.table.paymentFor(len(g.table.Moves), *m))
	}
	if err != nil {
		m.Coins = 0
	}
	g.table.Pot -= m.Coins
	return err
}

// play adds a move to the history, and announces it.
func (g cardGame) play(m move) {
	t := &g.table
	m.Chain = fmt.Sprintf("%x", xxhash.Sum64String(toJSON(t.view())+toJSON(m)))
	t.Moves = append(t.Moves, m)
	g.announce(t.view())
	if len(t.Moves) >= movesMax {
		g.rules.End()
	}
}

// prizes splits the pot at random among all who have joined.
func (g cardGame) prizes() (all []payment) {
	var users []string
	for _, m := range g.table.Moves {
		if m.What == "join" && !slices.Contains(users, m.User) {
			users = append(users, m.User)
		}
	}
	left := g.table.Pot
	for i, user := range users {
		coins := left
		if i < len(users)-1 {
			coins = g.random.Int64N(left + 1)
		}
		left -= coins
		all = append(all, payment{Table: g.table.Number, For: "prize", User: user, Coins: coins})
	}
	return all
}

var errPayout = errors.New("the game throws between two prizes")

// ended pays each prize with a write of its own. Of every four tables, one throws once and one twice.
func (g cardGame) ended(reason string) error {
	prizes := g.prizes()
	attempt := g.noteEnded(result{table: g.table, reason: reason, prizes: prizes})
	throws := max(g.table.Number%4-1, 0)
	for i, prize := range prizes {
		if i == attempt && attempt <= throws {
			g.w.count("throws between prizes", 1)
			return errPayout
		}
		if err := g.pay(prize); err != nil {
			return err
		}
	}
	return nil
}

// changesFor returns the changes of wallets that make a payment.
func changesFor(p payment) []wallet.Change {
	user, _ := grid.ParseID(p.User) // the dealer has formatted it
	return []wallet.Change{{User: user, Amounts: wallet.Amounts{currency: p.Coins}, Metadata: toJSON(p)}}
}
