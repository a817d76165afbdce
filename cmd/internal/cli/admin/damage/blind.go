package damage

import (
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid/script/nk"
)

// blindSpot is a kind of write that is not recorded with its source.
type blindSpot struct {
	Kind        string   `json:"kind"`
	Description string   `json:"description"`
	Functions   []string `json:"functions"` // by their names in Lua
}

// blindSpots derives the blind spots from the table of functions.
func blindSpots() (all []blindSpot) {
	for _, b := range nk.BlindSpots {
		all = append(all, blindSpot{b.Name, b.Description, b.Writes.Writers()})
	}
	return all
}

func printBlindSpots(w io.Writer, all []blindSpot) {
	const columns = 100
	fmt.Fprintln(w, "\nBlind spots: these writes are not recorded, so check the code for them.")
	line := " "
	for i, b := range all {
		item := " " + b.Description
		if i < len(all)-1 {
			item += ";"
		}
		if len(line)+len(item) > columns {
			fmt.Fprintln(w, line)
			line = " "
		}
		line += item
	}
	fmt.Fprintln(w, line)
}
