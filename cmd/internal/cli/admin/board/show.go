package board

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const showHelp = `Show a leaderboard's settings and top records.

With -o json, times are in UTC, "keep_seconds" is how long past periods are
kept, and "ends" is omitted if the board never resets. For a tournament,
"tournament" holds its rules, where 0 means no limit.`

// details is the output of "board show". The JSON names are stable.
type details struct {
	Board         string     `json:"board"`
	Sort          string     `json:"sort"`
	Operator      string     `json:"operator"`
	Authoritative bool       `json:"authoritative"`
	Schedule      string     `json:"schedule"`
	Keep          int64      `json:"keep_seconds"`
	Metadata      string     `json:"metadata"`
	Stripes       int        `json:"stripes"`
	Unranked      bool       `json:"unranked"`
	Total         int        `json:"total"` // records in the current period
	Ends          *time.Time `json:"ends,omitempty"`
	Periods       []period   `json:"periods"` // past periods, oldest first
	Records       []record   `json:"records"` // the top records
	Tournament    *rules     `json:"tournament,omitempty"`
}

type rules struct {
	Title        string     `json:"title"`
	Category     int        `json:"category"`
	Start        time.Time  `json:"start"`
	End          *time.Time `json:"end,omitempty"`
	Duration     int64      `json:"duration_seconds"`
	MaxSize      int        `json:"max_size"`
	MaxAttempts  int        `json:"max_attempts"`
	JoinRequired bool       `json:"join_required"`
}

func (r *rules) print(w io.Writer) {
	fmt.Fprintf(w, "tournament\t%s\ncategory\t%d\n", cli.Cell(r.Title), r.Category)
	fmt.Fprintf(w, "start\t%s\n", r.Start.Format(time.RFC3339))
	if r.End != nil {
		fmt.Fprintf(w, "end\t%s\n", r.End.Format(time.RFC3339))
	}
	fmt.Fprintf(w, "duration\t%d s\nmax size\t%d\nmax attempts\t%d\njoin required\t%s\n",
		r.Duration, r.MaxSize, r.MaxAttempts, cli.Yes(r.JoinRequired))
}

type period struct {
	Ended *time.Time `json:"ended"`
	Total int        `json:"total"`
}

type record struct {
	Rank        int       `json:"rank"`
	Owner       string    `json:"owner"`
	Username    string    `json:"username"`
	DisplayName string    `json:"display_name"`
	Score       int64     `json:"score"`
	Subscore    int64     `json:"subscore"`
	Since       time.Time `json:"since"` // when this score was reached
	Metadata    string    `json:"metadata"`
}

func newShow() *cobra.Command {
	var o command
	limit := 10
	cmd := &cobra.Command{
		Use: "show NAME", Short: "Show a leaderboard and its top records", Long: showHelp,
		Example: `  throng admin board show weekly
  throng admin board show weekly --limit 100 -o json`,
	}
	o.setUp(cmd, func(cmd *cobra.Command, name string) error {
		if limit < 0 || limit > leaderboard.PageRecordsMax {
			return exit.Usagef("--limit %d: want 0 to %d", limit, leaderboard.PageRecordsMax)
		}
		v, err := o.view(cmd, name, limit)
		if err != nil {
			return err
		}
		return o.Print(cmd, v, v.print)
	})
	cmd.Flags().IntVar(&limit, "limit", limit, "`number` of records to show, from 0 to 1000")
	return cmd
}

// view fetches a board's settings and up to limit records.
func (o *command) view(cmd *cobra.Command, name string, limit int) (*details, error) {
	is, err := adminclient.Call(cmd.Context(), &o.Client, leaderboard.Info,
		&leaderboard.InfoRequest{Board: name})
	if err != nil {
		return nil, err
	}
	v := &details{Board: name, Sort: is.Sort.String(), Operator: is.Operator.String(),
		Authoritative: is.Authoritative, Schedule: is.Schedule,
		Keep: int64(is.Keep / time.Second), Metadata: is.Metadata, Stripes: is.Stripes,
		Unranked: is.Unranked, Total: is.Records, Ends: atSecond(is.End),
		Periods: []period{}, Records: []record{}}
	if r := is.Tournament; r != nil {
		v.Tournament = &rules{r.Title, r.Category, time.Unix(r.Start, 0).UTC(), atSecond(r.End),
			r.Duration, r.MaxSize, r.MaxAttempts, r.JoinRequired}
	}
	for _, p := range is.Periods {
		v.Periods = append(v.Periods, period{atSecond(p.End), p.Records})
	}
	if limit == 0 {
		return v, nil
	}
	page, err := adminclient.Call(cmd.Context(), &o.Client, leaderboard.Page,
		&leaderboard.PageRequest{Board: name, Limit: limit})
	for i := range page.Records {
		r := &page.Records[i]
		v.Records = append(v.Records, record{r.Rank, r.Owner.String(), r.Username, r.DisplayName,
			r.Score, r.Subscore, time.UnixMicro(r.Stamp).UTC(), r.Metadata})
	}
	return v, err
}

func (v *details) print(w io.Writer) error {
	t := cli.NewTable(w)
	fmt.Fprintf(t, "board\t%s\nsort\t%s\noperator\t%s\n", cli.Cell(v.Board), v.Sort, v.Operator)
	fmt.Fprintf(t, "authoritative\t%s\nschedule\t%s\n", cli.Yes(v.Authoritative),
		cli.Dash(v.Schedule))
	if keep := time.Duration(v.Keep) * time.Second; keep == leaderboard.KeepForever {
		fmt.Fprint(t, "keep\tall periods\n")
	} else {
		fmt.Fprintf(t, "keep\t%s\n", days(keep))
	}
	fmt.Fprintf(t, "stripes\t%d\nunranked\t%s\nmetadata\t%s\n", v.Stripes, cli.Yes(v.Unranked),
		cli.Cell(v.Metadata))
	if v.Tournament != nil {
		v.Tournament.print(t)
	}
	fmt.Fprintf(t, "records\t%d\n", v.Total)
	if v.Ends != nil {
		fmt.Fprintf(t, "reset\t%s\n", v.Ends.Format(time.RFC3339))
	}
	for _, p := range v.Periods {
		fmt.Fprintf(t, "until %s\t%d records\n", p.Ended.Format(time.RFC3339), p.Total)
	}
	if err := t.Flush(); err != nil || len(v.Records) == 0 {
		return err
	}
	fmt.Fprintln(w)
	t = cli.NewTable(w)
	fmt.Fprintln(t, "rank\towner\tusername\tdisplay name\tscore\tsubscore\tsince\tmetadata")
	for i := range v.Records {
		r := &v.Records[i]
		fmt.Fprintf(t, "%d\t%s\t%s\t%s\t%d\t%d\t%s\t%s\n", r.Rank, r.Owner,
			cli.Cell(r.Username), cli.Cell(r.DisplayName), r.Score, r.Subscore,
			r.Since.Format(time.RFC3339), cli.Cell(r.Metadata))
	}
	return t.Flush()
}
