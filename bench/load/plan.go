package load

import (
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"time"

	"github.com/thronggrid/throng/grid"
)

// Limits on the requests in flight per connection, and on the size of a reply.
const (
	DepthMax      = grid.RequestsMax
	ReplyBytesMax = 1 << 20
)

// Kind is the type of an operation.
type Kind uint8

// The kinds of operation that a load can send.
const (
	Submit Kind = iota // set an owner's score
	Rank               // read an owner's rank
	Around             // read an owner's record and five on each side
	Say                // send a message to the connection's room
)

// Op is one leaderboard or chat operation, independent of the server's protocol.
type Op struct {
	Kind   Kind
	Board  int
	Member int       // number of the record's owner; AppendOwner turns it into an ID
	Score  int64     // for Submit; not negative
	Due    time.Time // scheduled send time; set by the generator
}

// Source returns a connection's next operation, or false if there are no more. It is never called
// concurrently.
type Source func() (Op, bool)

// Dialect implements a server's protocol for one connection. Its methods are never called
// concurrently.
type Dialect interface {
	// Open sets up a new connection, for example by logging in.
	Open(conn net.Conn) error
	// Append encodes op as request number n, counting from 0. The argument low is the number of the
	// oldest unanswered request, or n if all are answered.
	Append(b []byte, n, low uint64, op Op) []byte
	// Next parses and checks the reply at the start of b. Reply.Size is 0 if b does not hold a
	// complete reply yet.
	Next(b []byte) (Reply, error)
}

// Reply describes a message that Dialect.Next has parsed.
type Reply struct {
	Size int  // size of the message in bytes
	Slot int  // identifies the request: its number modulo Plan.Depth
	More bool // the operation needs a second request; see twoStep

	// Push marks a server push to count. Skip marks any other message that is not a reply.
	Push, Skip bool
}

// Plan describes a load: which servers to connect to, what to send, and how fast.
type Plan struct {
	Addrs   []string    // servers, assigned to connections round-robin
	TLS     *tls.Config // nil disables TLS
	Conns   int         // number of connections
	Depth   int         // requests in flight per connection, 1 to DepthMax
	Sliding bool        // send a new request for each reply
	Rate    float64     // total operations per second, or 0 for full speed
	Seed    uint64

	Dialect func(depth int) Dialect
	Source  func(conn int, r *rand.Rand) Source

	// Audience is an optional set of listeners, who must each receive one message per operation. If
	// it is set, Measured.Ops counts deliveries. Latency and Total still refer to operations.
	Audience *Audience
}

func (p *Plan) check() error {
	switch {
	case len(p.Addrs) == 0 || p.Conns < 1:
		return errors.New("a load needs a server and at least one connection")
	case p.Depth < 1 || p.Depth > DepthMax:
		return fmt.Errorf("%d requests in flight: choose 1 to %d", p.Depth, DepthMax)
	case p.Rate != 0:
		return CheckRate(p.Rate)
	}
	return nil
}

// Random returns a Plan.Source that generates operations with random boards, members and 40-bit
// scores.
func Random(kind Kind, boards, members int) func(int, *rand.Rand) Source {
	return func(_ int, r *rand.Rand) Source {
		return func() (Op, bool) {
			x := r.Uint64()
			return Op{
				Kind: kind, Board: int(x >> 40 % uint64(boards)), Member: r.IntN(members),
				Score: int64(x & (1<<40 - 1)),
			}, true
		}
	}
}

// Fill returns a Plan.Source that submits one random score for each member of each board. The work
// is divided among conns connections.
func Fill(boards, members, conns int) func(int, *rand.Rand) Source {
	return func(conn int, r *rand.Rand) Source {
		next, end := conn, boards*members
		return func() (Op, bool) {
			if next >= end {
				return Op{}, false
			}
			op := Op{
				Kind: Submit, Board: next / members, Member: next % members,
				Score: r.Int64N(1 << 40),
			}
			next += conns
			return op, true
		}
	}
}

// OwnerBytes is the size of an owner ID.
const OwnerBytes = 16

// AppendOwner appends a member's owner ID: "memb" followed by twelve digits.
func AppendOwner(b []byte, member int) []byte {
	b = append(b, "memb000000000000"...)
	for i := len(b) - 1; member > 0; i-- {
		b[i] = byte('0' + member%10)
		member /= 10
	}
	return b
}

// Table maps slots to shards.
type Table interface {
	Shards() int
	Shard(grid.Slot) int
}

// Boards returns n leaderboard names. If t is not nil, it picks names that are spread round-robin
// over the shards.
func Boards(t Table, n int) []string {
	return shardNames(t, n, "b%d", func(name string) string { return name })
}

// shardNames generates n leaderboard or room names from a format pattern. It picks the names so
// that their keys are spread round-robin over the shards.
func shardNames(t Table, n int, pattern string, key func(name string) string) []string {
	var names []string
	for k := 0; len(names) < n; k++ {
		name := fmt.Sprintf(pattern, k)
		if t == nil || t.Shard(grid.SlotOf(key(name))) == len(names)%t.Shards() {
			names = append(names, name)
		}
	}
	return names
}

// Limits of benchmark options.
const (
	RateMin    = 0.01 // operations a second
	RateMax    = 10_000_000
	SecondsMax = 24 * 60 * 60
)

// CheckRate validates the value of --rate. It rejects NaN.
func CheckRate(rate float64) error {
	if !(rate >= RateMin && rate <= RateMax) {
		return fmt.Errorf("--rate %g: want %g to %d a second", rate, RateMin, RateMax)
	}
	return nil
}

// CheckSeconds validates the value of --seconds.
func CheckSeconds(seconds float64) error {
	if !(seconds > 0 && seconds <= SecondsMax) {
		return fmt.Errorf("--seconds %g: want more than 0, at most %d", seconds, SecondsMax)
	}
	return nil
}

// Seconds converts seconds to a time.Duration.
func Seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// twoStep is a Dialect in which an operation can need a second request. The dialect asks for that
// request by setting Reply.More on the first reply.
type twoStep interface {
	// Again appends an operation's second request to b. The slot argument identifies the operation;
	// it is the Reply.Slot of the first reply.
	Again(b []byte, slot int) []byte
}
