package steplog

import (
	"context"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// LostTable has the matches that a rollback has lost after they had paid, until an operator
// discards them.
var LostTable = Lost{}.table(record.Table{Name: "lost_matches"})

// Lost is a row of LostTable.
//
//codec:generate row
type Lost struct {
	Match     grid.ID `key:"match_id"`
	Module    string  `doc:"module"`
	LastWrite int64   `doc:"last_write"` // in Unix µs
	Stakes    string  `doc:"stakes"`     // see Story.DescribeStakes
}

// MatchFunction starts the grid.Source.Function of a match's writes, and is followed by its module.
const MatchFunction = "match:"

// TaskKind is the kind of function that a match's tasks have: "match_task:MODULE/NAME".
const TaskKind = "match_task"

// module returns the module of a match, and false for any other owner.
func (s *Story) module() (_ string, isMatch bool) {
	if task, isTask := strings.CutPrefix(s.Function, TaskKind+":"); isTask {
		module, _, _ := strings.Cut(task, "/")
		return module, true
	}
	return strings.CutPrefix(s.Function, MatchFunction)
}

// FindLost lists all matches that have paid since the restored state, and are not settled. Those
// that were restored must then call DiscardLost. It returns how many it has listed.
func (p *Past) FindLost(ctx context.Context) (count int, _ error) {
	owners, err := ownersBetween(ctx, p.Database, p.To, p.At)
	if err != nil {
		return 0, err
	}
	for owner := range owners {
		s, err := p.StoryOf(ctx, owner)
		if err != nil {
			return 0, err
		}
		module, isMatch := s.module()
		// The restored queue has the tasks of a match that had ended before.
		hasEndedBefore := s.End.IsEnd && s.End.At < p.To
		if !isMatch || s.IsSettled() || hasEndedBefore {
			continue
		}
		if err := p.AddLost(ctx, owner, module, &s); err != nil {
			return 0, err
		}
		count++
	}
	return count, nil
}

// AddLost lists a match.
func (p *Past) AddLost(ctx context.Context, match grid.ID, module string, s *Story) error {
	l := Lost{match, module, s.LastWrite, s.DescribeStakes()}
	return p.Database.Update(ctx, func(tx record.Tx) error { return tx.Put(LostTable, l.row()) })
}

// DiscardLost takes a match off the list, if it is there.
func (p *Past) DiscardLost(ctx context.Context, match grid.ID) error {
	return p.Database.Update(ctx,
		func(tx record.Tx) error { return tx.Delete(LostTable, record.UUID(match)) })
}

// ListLost returns up to limit matches, starting with the given id.
func (p *Past) ListLost(ctx context.Context, from grid.ID, limit int) (all []Lost, _ error) {
	if p == nil || p.Database == nil {
		return nil, nil
	}
	later := record.Range{From: []record.Value{record.UUID(from)},
		Limit: min(limit, record.RowsMax)}
	for row, err := range record.Rows(ctx, p.Database, LostTable, later) {
		if err != nil {
			return nil, err
		}
		l, err := parseLost(row)
		if err != nil {
			return nil, err
		}
		all = append(all, l)
		if len(all) == limit {
			break
		}
	}
	return all, nil
}
