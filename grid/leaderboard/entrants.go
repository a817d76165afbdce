package leaderboard

import (
	"math"

	"github.com/thronggrid/throng/grid/leaderboard/ranking"
)

// An entrant who has joined a tournament but has no score yet has a record without writes. It is
// stored with the worst possible score and subscore, so that it ranks last wherever records are
// ordered: in memory, in sealed files, in cursors and across stripes. Readers are shown zeros.

// entrantsLastLevel is the feature level from which entrants without a score rank last. Before,
// their records were stored with a score of 0.
const entrantsLastLevel = 8

// noScore is the sort key of the score and the subscore of an entrant without a score.
const noScore = math.MaxInt64

func hasWrites(d *ranking.Detail) bool { return d != nil && d.Writes > 0 }

// hasNoScore reports whether a record belongs to an entrant without a score.
func (x *board) hasNoScore(l *ranking.Line) bool {
	return l.Score == noScore && l.Sub == noScore && x.rules != nil && !hasWrites(l.Detail)
}

// scores returns the score and subscore that readers see.
func (x *board) scores(l *ranking.Line) (score, sub int64) {
	if x.hasNoScore(l) {
		return 0, 0
	}
	return x.sort.key(l.Score), x.sort.key(l.Sub)
}

// A round that began below entrantsLastLevel may have entrants whose stored score is 0. Each write
// to it moves up to entrantsPerWrite of them to the end, and closing the round moves the rest.
const entrantsPerWrite = 1024

// zeros is the position just before all records whose score and subscore are 0.
func zeros() *ranking.Record { return &ranking.Record{Stamp: math.MinInt64} }

// rankFirstEntrantsLast moves some such entrants of a writable board. They precede the players who
// have really scored 0, so one search shows that none are left.
func (x *board) rankFirstEntrantsLast() {
	if !x.rules.JoinRequired {
		return
	}
	first, _ := x.now.set.Seek(zeros())
	var line [1]ranking.Line
	for range entrantsPerWrite {
		if x.now.set.Read(first, line[:]) == 0 || !isEntrantAtZero(&line[0]) {
			return
		}
		x.now.rankLast(&line[0].Record)
	}
}

// rankEntrantsLast moves all such entrants of a board and its shadow board, and returns the board.
// That includes imported ones, which are mixed with the players who have scored 0.
func (b *Boards) rankEntrantsLast(x *board) *board {
	if x.rules == nil {
		return x
	}
	if s := b.shadow(x); s != nil {
		b.rankEntrantsLast(s)
	}
	var line [1]ranking.Line
	at, _ := x.now.set.Seek(zeros())
	for x.now.set.Read(at, line[:]) == 1 && line[0].Score == 0 && line[0].Sub == 0 {
		if isEntrantAtZero(&line[0]) {
			x = b.writable(x)
			x.now.rankLast(&line[0].Record)
		} else {
			at++
		}
	}
	return x
}

func isEntrantAtZero(l *ranking.Line) bool {
	return l.Score == 0 && l.Sub == 0 && !hasWrites(l.Detail)
}

func (p *period) rankLast(r *ranking.Record) {
	o, _ := p.set.Find(&r.Owner)
	p.set.Move(o, noScore, noScore, r.Stamp)
}
