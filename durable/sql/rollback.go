package sql

import (
	"context"
	"sync"
)

// marks is the statement that creates throng_marks, in which each node counts its calls of Advance.
const marks = `CREATE TABLE IF NOT EXISTS throng_marks (cluster UUID, node BIGINT, ` +
	`number BIGINT NOT NULL, at BIGINT NOT NULL, PRIMARY KEY (cluster, node))`

const (
	// advanceMark leaves a row that has gone back unchanged, so that a lost reply hides nothing. If
	// the whole row is lost, the cluster's last heartbeat tells the time.
	advanceMark = `INSERT INTO throng_marks AS m VALUES ($1, $2, ` +
		`CASE WHEN $3::BIGINT = 0 THEN 1 ELSE 0 END, CASE WHEN $3::BIGINT = 0 THEN $4::BIGINT ` +
		`ELSE coalesce((SELECT extract(epoch FROM at)::BIGINT - 1 FROM throng_seen), 0) ` +
		`* 1000000 END) ON CONFLICT (cluster, node) DO UPDATE ` +
		`SET number = CASE WHEN m.number < $3::BIGINT THEN m.number ELSE m.number + 1 END, ` +
		`at = CASE WHEN m.number < $3::BIGINT THEN m.at ELSE $4::BIGINT END RETURNING number, at`
	countLostCommits = `SELECT count(*) FROM unnest($1::UUID[], $2::BIGINT[]) AS w (id, n) ` +
		`WHERE NOT EXISTS (SELECT 1 FROM throng_commits WHERE connection = w.id ` +
		`AND number >= w.n AND NOT void)`
)

// Mark is a point in the database's history that a node has seen.
type Mark struct {
	Number int64
	At     int64 // by the node's clock, in µs
}

// recentCommits holds each connection's last commit since the last Mark. They reveal a failover
// that has lost less than the interval between marks.
type recentCommits struct {
	sync.Mutex
	last map[[16]byte]int64
}

func (r *recentCommits) add(c *connState) {
	r.Lock()
	defer r.Unlock()
	r.last[c.id] = c.number
}

// Advance writes a node's next mark, given its last one. If the database has lost commits since
// then, intact is a time in µs up to which it has them all, and otherwise 0. Calls must not
// overlap.
func (s *Store) Advance(
	ctx context.Context, node uint32, last Mark,
) (next Mark, intact int64, err error) {
	if _, err := s.shapes(ctx); err != nil {
		return last, 0, err
	}
	ids, numbers, lost, now := [][16]byte{}, []int64{}, 0, s.options.Clock.Micros()
	s.recent.Lock()
	for id, number := range s.recent.last {
		ids, numbers = append(ids, id), append(numbers, number)
	}
	s.recent.Unlock()
	if len(ids) > 0 && now-last.At < sweepEvery.Microseconds() { // or their rows may be swept
		err = s.pool.QueryRow(ctx, countLostCommits, ids, numbers).Scan(&lost)
	}
	if err == nil {
		err = s.pool.QueryRow(ctx, advanceMark, *s.owner.Load(), int64(node), last.Number, now).
			Scan(&next.Number, &next.At)
	}
	if codeOf(err) == "42P01" { // the database is from before the upgrade that added the table
		s.stored.Store(nil)
	}
	if err != nil {
		return last, 0, err
	}
	s.recent.Lock()
	defer s.recent.Unlock()
	for i, id := range ids {
		if s.recent.last[id] == numbers[i] {
			delete(s.recent.last, id)
		}
	}
	if next.Number < last.Number || lost > 0 {
		intact = max(1, min(next.At, last.At))
	}
	return next, intact, nil
}

// Remigrate repeats any migration that the database has lost.
func (s *Store) Remigrate(ctx context.Context) error {
	s.stored.Store(nil)
	_, err := s.shapes(ctx)
	return err
}
