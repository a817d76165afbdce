package sql

import (
	"context"
	"errors"
	"sync"

	"github.com/jackc/pgx/v5"
)

// marks is the statement that creates throng_marks, which holds each node's latest Mark.
const marks = `CREATE TABLE IF NOT EXISTS throng_marks (cluster UUID, node BIGINT, ` +
	`number BIGINT NOT NULL, at BIGINT NOT NULL, PRIMARY KEY (cluster, node))`

const (
	selectMark  = `SELECT number, at FROM throng_marks WHERE cluster = $1 AND node = $2`
	selectMarks = `SELECT node, number, at FROM throng_marks WHERE cluster = $1`
	replaceMark = `INSERT INTO throng_marks AS m VALUES ($1, $2, $3, $4) ` +
		`ON CONFLICT (cluster, node) DO UPDATE SET number = excluded.number, at = excluded.at ` +
		`WHERE m.number = $5`
	selectLastUse = `SELECT coalesce(max(extract(epoch FROM at)::BIGINT) - 1, 0) * 1000000 ` +
		`FROM throng_seen`
	countLostCommits = `SELECT count(*) FROM unnest($1::UUID[], $2::BIGINT[]) AS w (id, n) ` +
		`WHERE NOT EXISTS (SELECT 1 FROM throng_commits WHERE connection = w.id ` +
		`AND number >= w.n AND NOT void)`
)

// Mark is a row that a node rewrites regularly. A database that has a mark also has everything that
// was committed before it.
type Mark struct {
	Number int64
	At     int64 // by the node's clock, in µs
}

// ReadMark returns a node's mark. If there is none, the number is 0 and the time comes from the
// cluster's last heartbeat.
func (s *Store) ReadMark(ctx context.Context, node uint32) (m Mark, err error) {
	if _, err := s.shapes(ctx); err != nil {
		return m, err
	}
	err = s.pool.QueryRow(ctx, selectMark, *s.owner.Load(), int64(node)).Scan(&m.Number, &m.At)
	if errors.Is(err, pgx.ErrNoRows) {
		err = s.pool.QueryRow(ctx, selectLastUse).Scan(&m.At)
	}
	if codeOf(err) == "42P01" { // the database is from before the upgrade that added the table
		s.stored.Store(nil)
	}
	return m, err
}

// ReplaceMark writes a node's next mark. It fails if the stored mark is no longer the one that
// ReadMark returned, so that it cannot hide a loss.
func (s *Store) ReplaceMark(ctx context.Context, node uint32, read, next Mark) error {
	done, err := s.pool.Exec(ctx, replaceMark, *s.owner.Load(), int64(node), next.Number, next.At,
		read.Number)
	if err == nil && done.RowsAffected() == 0 {
		return errors.New("the mark has changed since it was read")
	}
	return err
}

// Commit identifies an acknowledged transaction by its row in throng_commits. Commits reveal a loss
// that is shorter than the interval between marks.
type Commit struct {
	Connection [16]byte
	Number     int64
	At         int64 // by the node's clock, in µs
}

// recentCommits holds each connection's last commit, until ForgetCommits.
type recentCommits struct {
	sync.Mutex
	last map[[16]byte]Commit
}

// NoteCommit adds a commit to RecentCommits.
func (s *Store) NoteCommit(c Commit) {
	s.recent.Lock()
	defer s.recent.Unlock()
	s.recent.last[c.Connection] = c
}

// RecentCommits returns each connection's last commit, unless it has been forgotten.
func (s *Store) RecentCommits() (commits []Commit) {
	s.recent.Lock()
	defer s.recent.Unlock()
	for _, c := range s.recent.last {
		commits = append(commits, c)
	}
	return commits
}

// ForgetCommits removes commits from RecentCommits.
func (s *Store) ForgetCommits(commits []Commit) {
	s.recent.Lock()
	defer s.recent.Unlock()
	for _, c := range commits {
		if s.recent.last[c.Connection] == c {
			delete(s.recent.last, c.Connection)
		}
	}
}

// HasCommits reports whether the database has all the commits. It skips those that are so old that
// their rows may have been swept.
func (s *Store) HasCommits(ctx context.Context, commits []Commit) (bool, error) {
	var connections [][16]byte
	var numbers []int64
	oldest := s.options.Clock.Micros() - sweepEvery.Microseconds()
	for _, c := range commits {
		if c.At > oldest {
			connections = append(connections, c.Connection)
			numbers = append(numbers, c.Number)
		}
	}
	if len(connections) == 0 {
		return true, nil
	}
	var lost int
	err := s.pool.QueryRow(ctx, countLostCommits, connections, numbers).Scan(&lost)
	return lost == 0, err
}
