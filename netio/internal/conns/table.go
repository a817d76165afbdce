package conns

import "github.com/thronggrid/throng/grid/core/arena"

// A connection number encodes the connection's location, so lookups need no map. From high to low,
// it holds the loop's index (8 bits), a generation that counts reuses of the table row (24 bits)
// and the row (32 bits). Numbers are nonzero and unique within one run of the server.
const (
	// LoopsMax is the maximum number of event loops.
	LoopsMax = 1 << 8

	loopShift       = 56
	generationShift = 32
	generationMax   = 1<<24 - 1
)

// table maps connection numbers to a loop's connections.
type table struct {
	loop  uint64 // the loop's number
	rows  arena.Arena[row]
	live  int
	lists [waitLists]links // the last and first row of each waitList
}

type row struct {
	conn       *Conn // nil if the row is free
	generation uint32
	silent     uint8 // idle sweeps since the last input; see keepalive.go
	pingAt     uint8 // the value of silent at which the client is pinged; 0 if it never is
	dismissal  dismissal
	list       waitList // the list that the row is on, if any
	links
	ticket ticket // see Conn.Admit
}

// add inserts k and assigns its number.
func (t *table) add(k *Conn) {
	i := t.rows.Add()
	r := t.rows.At(i)
	r.conn = k
	r.generation++
	k.id = t.loop<<loopShift | uint64(r.generation)<<generationShift | uint64(i)
	t.live++
}

// row returns k's entry in the connection table, which must contain k.
func (t *table) row(k *Conn) *row { return t.rows.At(uint32(k.Number())) }

// get returns the connection with the given number, or nil if it has closed.
func (t *table) get(number uint64) *Conn {
	i, generation := uint32(number), uint32(number>>generationShift)&generationMax
	if int(i) >= t.rows.Len() || t.rows.At(i).generation != generation {
		return nil
	}
	return t.rows.At(i).conn
}

// remove deletes k. If the row's generation counter has reached its maximum, the row is never
// reused.
func (t *table) remove(k *Conn) {
	i, r := uint32(k.Number()), t.row(k)
	*r = row{generation: r.generation}
	if r.generation < generationMax {
		t.rows.Free(i)
	}
	t.live--
}

// LoopOfNumber returns the number of the loop that a connection belongs to.
func LoopOfNumber(number uint64) int { return int(number >> loopShift) }

// Find returns the connection with the given number, or nil if it has closed. It also marks that
// connection as the one to close if the current event panics.
func (l *Loop) Find(number uint64) *Conn {
	l.now = l.table.get(number)
	return l.now
}

// Get returns the connection with the given number, or nil if it has closed.
func (l *Loop) Get(number uint64) *Conn { return l.table.get(number) }

// Row returns the connection at index i of the loop's connection table, or nil if that entry is
// free. The bool is false if i is past the end of the table.
func (l *Loop) Row(i int) (k *Conn, is bool) {
	if i >= l.table.rows.Len() {
		return nil, false
	}
	return l.table.rows.At(uint32(i)).conn, true
}

// Row returns the connection's index in its loop's table. Another connection may get the same index
// once this one has closed.
func (k *Conn) Row() uint32 { return uint32(k.id) }

// Scan visits all of a loop's connections, a few in each turn. The zero value has nothing to visit.
type Scan struct{ row, left, rows int }

// Start makes the scan visit every open connection once more. A scan that is under way continues
// from its position, so frequent restarts starve no connection.
func (s *Scan) Start(l *Loop) { s.left, s.rows = l.table.rows.Len(), l.table.rows.Len() }

// Done reports whether every connection has been visited.
func (s *Scan) Done() bool { return s.left == 0 }

// Step visits the next connections.
func (s *Scan) Step(l *Loop, visit func(*Conn)) {
	for range min(s.left, visitsTurn) {
		k, _ := l.Row(s.row)
		if s.row, s.left = (s.row+1)%s.rows, s.left-1; k != nil {
			l.now = k
			visit(k)
		}
	}
}

// Len returns how many connections the loop has.
func (l *Loop) Len() int { return l.table.live }

// Blame marks k as the connection to close if the current event panics.
func (k *Conn) Blame() { k.loop.now = k }

// Connections returns the number of the loop's open connections.
func (l *Loop) Connections() int { return l.table.live }
