package deploy_test

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// selectedBy returns a game whose definition has the given matchBy.
func selectedBy(names string) string {
	return `import { defineMatch, serve } from "throng";
		export const InitModule = serve({ main: defineMatch({ matchBy: ` + names + `, state: () => ({}) }) });`
}

func (n *node) play(user, options string) (grid.ID, error) {
	r, err := call.Do(n.Context(), n.calls, backend, authoritative.Play,
		&authoritative.PlayRequest{Module: "main", Params: options, Users: []grid.ID{grid.UserID("test", user)}})
	return r.ID, err
}

func TestSeatOutlastsAChangeOfMatchBy(t *testing.T) {
	const duel, duelInCave = `{"mode":"duel"}`, `{"mode":"duel","map":"cave"}`
	for name, x := range map[string]struct{ before, after, options string }{
		"first option":   {`undefined`, `["mode"]`, duel},
		"further option": {`["mode"]`, `["mode", "map"]`, duelInCave},
		"other option":   {`["mode"]`, `["map"]`, duelInCave},
		"no option":      {`["mode"]`, `undefined`, `{}`},
		"other order":    {`["mode", "map"]`, `["map", "mode"]`, duelInCave},
	} {
		t.Run(name, func(t *testing.T) {
			withMatches(t, func(c *cluster) {
				one := c.start(1, selectedBy(x.before))
				seat, err := one.play("ada", duelInCave)
				if err != nil {
					one.Fatal(err)
				}
				one.pass(1)
				one.reload(selectedBy(x.after))
				if got, err := one.play("ada", x.options); got != seat || err != nil {
					one.Errorf("the seated player got %v and %v, want %v", got, err, seat)
				}
				if got, err := one.play("bo", x.options); got == seat || err != nil {
					one.Errorf("a stranger got %v and %v, want a new match", got, err)
				}
			})
		})
	}
}

// A game that was loaded before the deploy does not send the new option.
func TestSeatedPlayerNeedsNoNewOption(t *testing.T) {
	withMatches(t, func(c *cluster) {
		one := c.start(1, selectedBy(`undefined`))
		seat, _ := one.play("ada", "")
		one.pass(1)
		one.reload(selectedBy(`["mode"]`))
		if got, err := one.play("ada", ""); got != seat || err != nil {
			one.Errorf("the seated player got %v and %v, want %v", got, err, seat)
		}
		if _, err := one.play("bo", ""); fault.CodeOf(err) != fault.InvalidArgument {
			one.Errorf("a stranger got %v", err)
		}
		one.pass(60) // the seat expires, and its match ends
		if _, err := one.play("ada", ""); fault.CodeOf(err) != fault.InvalidArgument {
			one.Errorf("without a seat, the player got %v", err)
		}
	})
}
