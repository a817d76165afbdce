package ratings

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/internal/ssp"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// sums checks that no rating was dropped silently (invariant I1 in doc.go).
func (p *play) sums() {
	f := p.model.file
	refused := 0
	for _, x := range f.Refused {
		refused += x.Ratings
	}
	acked := int(p.acked.Load())
	p.Metric("players", float64(len(f.Players)), "")
	p.Metric("lists", float64(len(f.Lists())), "")
	p.Metric("pieces of the file refused", float64(len(f.Refused)), "")
	said, ok := whole(f)
	p.Check("the file is whole", ok, "%s", said)
	p.Check("every rating of the file was submitted",
		acked == f.Ratings && f.Ratings+refused == p.tokens,
		"%d acknowledged, %d parsed; the file has %d four-digit numbers, "+
			"%d of them in %d malformed pieces",
		acked, f.Ratings, p.tokens, refused, len(f.Refused))
}

// whole detects a truncated rating file, by comparing the number of players parsed with the count
// in the file's header.
func whole(f *ssp.File) (said string, ok bool) {
	if f.Stated == 0 {
		return "not checked: the header has no player count", true
	}
	return fmt.Sprintf("%d players read, the header says %d", len(f.Players), f.Stated),
		len(f.Players) == f.Stated
}

func (p *play) verify(ctx context.Context) error {
	p.sums()
	c := p.clients[0]
	b, err := readback.Board(ctx, c, boardName)
	if err != nil {
		return err
	}
	differences, first := p.model.compare(b)
	p.Metric("records compared", float64(len(b)), "")
	p.Metric("differences", float64(differences), "")
	p.Check("every rank as in an independent sort", differences == 0,
		"%d records, %d differences%s", len(b), differences, report.Examples(first))
	wrong := p.model.stamps(b)
	p.Check("stamps in order of the lists", wrong == 0, "%d of %d wrong", wrong, len(b))
	if differences, err = askOwners(ctx, c, b); err != nil {
		return err
	}
	p.Check("ranks by owner as on the pages", differences == 0,
		"%d owners looked up, %d differences", len(b), differences)
	if p.dump != nil {
		if err := p.model.dump(p.dump, b); err != nil {
			return err
		}
	}
	if p.Server.Owned() {
		return nil
	}
	if _, err := c.DeleteBoard(ctx, leaderboard.DeleteRequest{Board: boardName}); err != nil {
		return fmt.Errorf("delete the board: %w", err)
	}
	return nil
}

// askOwners reads every record by owner, and counts the ones that differ from b.
func askOwners(ctx context.Context, c *client.Client, b board) (int, error) {
	differences := 0
	for part := range slices.Chunk(b, leaderboard.OwnersMax) {
		r := leaderboard.OwnersRequest{Board: boardName}
		for i := range part {
			r.Owners = append(r.Owners, part[i].Owner)
		}
		p, err := c.Owners(ctx, r)
		if err != nil {
			return 0, fmt.Errorf("read ranks by owner: %w", err)
		}
		byOwner := map[[16]byte]leaderboard.Record{}
		for _, rec := range p.Records {
			byOwner[rec.Owner] = rec
		}
		for _, want := range part {
			if byOwner[want.Owner] != want {
				differences++
			}
		}
	}
	return differences, nil
}

func (m *model) dump(to io.Writer, b board) error {
	w := bufio.NewWriter(to)
	fmt.Fprintln(w, "rank\tscore\tfide_id\tname\tlast_list\treached_in\towner")
	lists := m.file.Lists()
	for _, r := range b {
		p, ok := m.player[r.Owner]
		if !ok {
			fmt.Fprintf(w, "%d\t%d\t\t\t\t\t%v\n", r.Rank, r.Score, r.Owner)
			continue
		}
		player, s := &m.file.Players[p], &m.state[p]
		fmt.Fprintf(w, "%d\t%d\t%s\t%s\t%v\t%v\t%v\n", r.Rank, r.Score, player.FIDE, player.Name,
			lists[s.last], lists[s.reached], r.Owner)
	}
	if err := w.Flush(); err != nil {
		return fmt.Errorf("dump the board: %w", err)
	}
	return nil
}
