package ratings

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/bench/internal/ssp"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

const topPlaces = 10

const topPage = 50

type place struct {
	place  int
	tied   bool
	player int
	rating int
}

// top reads the top ten of a rating list from the leaderboard, including all players tied for tenth
// place.
func (m *model) top(ctx context.Context, c *client.Client, list int) ([]place, error) {
	var out []place
	for rank := 1; ; rank += topPage {
		p, err := c.Page(ctx, leaderboard.PageRequest{Board: boardName, Rank: rank, Limit: topPage})
		if err != nil {
			return nil, fmt.Errorf("read the top ten: %w", err)
		}
		for i, r := range p.Records {
			player, ok := m.player[r.Owner]
			if !ok || r.Rank != rank+i {
				return nil, fmt.Errorf("read the top ten: got rank %d for %v, want %d",
					r.Rank, r.Owner, rank+i)
			}
			if m.state[player].last != int32(list) {
				continue // skip players who are not in this rating list
			}
			if len(out) >= topPlaces && int(r.Score) != out[len(out)-1].rating {
				return places(out), nil
			}
			out = append(out, place{player: int(player), rating: int(r.Score)})
		}
		if len(p.Records) < topPage {
			return places(out), nil
		}
	}
}

// places ranks players who are sorted by rating. Players with equal ratings share a rank.
func places(out []place) []place {
	for i := range out {
		out[i].place = i + 1
		if i > 0 && out[i].rating == out[i-1].rating {
			out[i].place = out[i-1].place
			out[i].tied, out[i-1].tied = true, true
		}
	}
	return out
}

// wrong describes how the server's top ten differs from rating list l, or returns "" if they match.
func (m *model) wrong(top []place, l ssp.List) string {
	var ratings []int
	of := map[int]int{}
	for player, rating := range m.file.In(l) {
		ratings = append(ratings, rating)
		of[player] = rating
	}
	slices.Sort(ratings)
	slices.Reverse(ratings)
	want := min(topPlaces, len(ratings))
	for want < len(ratings) && ratings[want] == ratings[want-1] {
		want++
	}
	if len(top) != want {
		return fmt.Sprintf("%d players, want %d", len(top), want)
	}
	for i, p := range top {
		if p.rating != ratings[i] || of[p.player] != p.rating {
			return fmt.Sprintf("%s with %d in line %d, where the list has %d",
				m.file.Players[p.player].Name, p.rating, i+1, ratings[i])
		}
	}
	return ""
}

// describe writes a top ten in one line; "=" marks a place that is shared.
func (m *model) describe(top []place) string {
	var parts []string
	for _, p := range top {
		mark := "."
		if p.tied {
			mark = "="
		}
		parts = append(parts, fmt.Sprintf("%d%s %s %d", p.place, mark,
			m.file.Players[p.player].Name, p.rating))
	}
	return strings.Join(parts, "; ")
}
