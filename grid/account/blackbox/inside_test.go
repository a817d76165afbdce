package account_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
)

func TestFold(t *testing.T) {
	for _, same := range [][2]string{{"Zoë", "zoe"}, {"JOSÉ", "jose"}, {"Łukasz Søren", "lukasz soren"},
		{"Straße", "STRASSE"}, {"İpek ılık", "ipek ILIK"}, {"ΟΔΥΣΣΕΎΣ", "οδυσσευς"}, {"Ёжик", "ежик"},
		{"Nguyễn Đức", "nguyen duc"}, {"مُحَمَّد", "محمد"}, {"שָׁלוֹם", "שלום"}, {"ＡＢＣ", "abc"}, {"ｻｸﾗ", "さくら"},
		{"a\u200bb", "ab"}, {"𝐁𝐨𝐥𝐝", "bold"}, {"Ꭰ", "ꭰ"}} {
		if a, b := account.Fold(same[0]), account.Fold(same[1]); a != b {
			t.Errorf("%q folds to %q, but %q to %q", same[0], a, same[1], b)
		}
	}
	if strings.Contains(account.Fold("각"), account.Fold("가")) || account.Fold("\u0301") == "" {
		t.Error("a syllable must stay whole, and a name must not vanish")
	}
}

// TestSearchInside compares the pages of a search with a scan of all names.
func TestSearchInside(t *testing.T) {
	calls, random := slottest.New().Client(), rand.New(rand.NewPCG(1, 2))
	word := func(most int) (s string) {
		for range random.IntN(most + 1) {
			s += []string{"a", "B", "é", "E"}[random.IntN(4)]
		}
		return s
	}
	var all []account.SearchResult
	for i := range 150 {
		c := slottest.SignUp(t, calls, fmt.Sprint(word(5), i))
		c.DisplayName = word(5)
		if err := (&account.Client{Calls: calls}).SetDisplayName(t.Context(), c.User, c.DisplayName); err != nil {
			t.Fatal(err)
		}
		all = append(all, account.SearchResult{User: c.User, Names: c.Names})
	}
	for _, text := range []string{"b", "ea", "ÉB1", "7", "abe", "z"} {
		rank := func(r account.SearchResult) (best string) {
			for _, name := range []string{account.Fold(r.Username), account.Fold(r.DisplayName)} {
				if at := strings.Index(name, account.Fold(text)); at >= 0 {
					key := fmt.Sprint(min(at, 1), name, "\x00", string(r.User[:]))
					best = min(cmp.Or(best, key), key)
				}
			}
			return best
		}
		want := slices.DeleteFunc(slices.Clone(all), func(r account.SearchResult) bool { return rank(r) == "" })
		slices.SortFunc(want, func(a, b account.SearchResult) int { return strings.Compare(rank(a), rank(b)) })
		var got []account.SearchResult
		r := account.SearchRequest{Text: text, Limit: 17, Inside: true}
		for more := true; more; more = r.Cursor != nil {
			page, err := call.Do(t.Context(), calls, grid.Caller{Server: true}, account.Search, &r)
			if err != nil {
				t.Fatal(err)
			}
			got, r.Cursor = append(got, page.Users...), page.Next
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q finds\n%v, want\n%v", text, got, want)
		}
	}
}
