package wallet

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/wallet"
)

// describeRule returns a stored rule in the terms of 'damage reverse'.
func describeRule(stored string) string {
	var r wallet.Rule
	if err := json.Unmarshal([]byte(stored), &r); err != nil {
		return "the rule " + stored
	}
	return fmt.Sprintf("the rule for %s: %s", selectionOf(&r), effectOf(&r))
}

func selectionOf(r *wallet.Rule) string {
	var parts []string
	if r.Function != "" {
		parts = append(parts, r.Function)
	}
	parts = append(parts, r.Functions...)
	for _, version := range append([]uint64{r.Version}, r.Versions...) {
		if version != 0 {
			parts = append(parts, fmt.Sprint("version ", version))
		}
	}
	if r.From != 0 {
		parts = append(parts, "from "+time.UnixMicro(r.From).UTC().Format(time.RFC3339))
	}
	if r.To != 0 {
		parts = append(parts, "to "+time.UnixMicro(r.To).UTC().Format(time.RFC3339))
	}
	return strings.Join(parts, ", ")
}

func effectOf(r *wallet.Rule) string {
	if r.Withdrawn {
		return "withdrawn"
	}
	right := map[string]string{}
	maps.Copy(right, r.Currencies)
	for key, amount := range r.Instead {
		if right[key] != "" {
			right[key] += ":"
		}
		right[key] += fmt.Sprint(amount)
	}
	if len(right) == 0 {
		return "undone"
	}
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(right)) {
		parts = append(parts, key+"="+right[key])
	}
	return "instead " + strings.Join(parts, ", ")
}
