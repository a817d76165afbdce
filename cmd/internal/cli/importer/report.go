package importer

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/importer"
)

// printReport prints the result of an import as text.
func printReport(out io.Writer, r *importer.Report, dryRun bool) error {
	w := bufio.NewWriter(out)
	fmt.Fprintf(w, "Nakama's schema: %s\n\n", cli.Plain(r.Schema))
	printTables(w, r.Tables)
	printNames(w, "Tables that are not imported", r.OtherTables)
	printNames(w, "Columns that are not imported", r.OtherColumns)
	printFindings(w, "Note", r.Notes)
	printFindings(w, "Does not fit", r.Misfits)
	if r.Verified { // any conflicts were resolved by --overwrite
		for _, f := range r.Conflicts {
			f.Remedy = ""
			printFindings(w, "Overwritten", []importer.Finding{f})
		}
	} else {
		printFindings(w, "Conflict", r.Conflicts)
	}
	printFindings(w, "Mismatch", r.Mismatches)
	switch {
	case dryRun:
		fmt.Fprintf(w, "\nDry run: %d rows checked, %d do not fit. Nothing was written.\n",
			r.Rows, importer.Count(r.Misfits))
	case r.Verified:
		if r.Resumed {
			fmt.Fprint(w, "\nResumed an interrupted import.")
		}
		printTotals(w, r, "items")
	}
	return w.Flush()
}

// printTotals ends the report of a verified run. The unit is what the run writes.
func printTotals(w io.Writer, r *importer.Report, unit string) {
	fmt.Fprintf(w, "\nRead %d rows, wrote %d %s and deleted %d, in %.1f s (%.0f rows/s).\n",
		r.Rows, r.Written, unit, r.Deleted, r.Seconds, float64(r.Rows)/r.Seconds)
	if misfits := importer.Count(r.Misfits); misfits > 0 {
		fmt.Fprintf(w, "Left out %s that did not fit.\n", cli.Plural(int(misfits), "row"))
	}
	fmt.Fprintln(w, "Verified: all counts and checksums match.")
}

// verdict describes the result of reading a set back.
func verdict(s *importer.SetReport) string {
	switch {
	case s.Server == nil:
		return "-"
	case *s.Server == s.Source:
		return "equal"
	}
	return fmt.Sprintf("DIFFERENT: %d, %016x", s.Server.Items, s.Server.Checksum)
}

func printTables(w *bufio.Writer, tables []*importer.TableReport) {
	t := cli.NewTable(w)
	fmt.Fprintln(t, "TABLE\tROWS\tSTORED AS\tITEMS\tCHECKSUM\tWRITTEN\tDELETED\tON THRONG")
	for _, table := range tables {
		start := fmt.Sprintf("%s\t%d", table.Name, table.Rows)
		if len(table.Sets) == 0 {
			fmt.Fprintf(t, "%s\t(included above)\t-\t-\t-\t-\t-\n", start)
		}
		for _, s := range table.Sets {
			fmt.Fprintf(t, "%s\t%s\t%d\t%016x\t%d\t%d\t%s\n",
				start, s.Name, s.Source.Items, s.Source.Checksum, s.Written, s.Deleted, verdict(s))
			start = "\t"
		}
	}
	_ = t.Flush() // w keeps the error
}

func printNames(w io.Writer, title string, names []string) {
	if len(names) > 0 {
		fmt.Fprintf(w, "\n%s: %s\n", title, cli.Plain(strings.Join(names, ", ")))
	}
}

func printFindings(w io.Writer, title string, findings []importer.Finding) {
	for _, f := range findings {
		fmt.Fprintf(w, "\n%s (%d in %s): %s\n", title, f.Count, f.Table, cli.Plain(f.Problem))
		for _, row := range f.Examples {
			fmt.Fprintf(w, "    %s\n", cli.Plain(row))
		}
		if more := f.Count - int64(len(f.Examples)); more > 0 {
			fmt.Fprintf(w, "    and %d more; --examples %d lists all\n", more, f.Count)
		}
		if f.Remedy != "" {
			fmt.Fprintf(w, "  Remedy: %s\n", f.Remedy)
		}
	}
}
