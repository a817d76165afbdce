package staff

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/auditlog"
)

const auditHelp = `Search the audit log, newest entries first. It records changes, exports and
refusals through the console, the admin commands and named API keys. An entry
must contain all the given words, such as a user id or part of an action's name.
To find every action on a player, give the user id: some entries have no name.`

const auditExample = `  throng admin audit
  throng admin audit ban --actor staff:ann --since 24h
  throng admin audit --result refused -o json
  throng admin audit --csv > audit.csv`

func newAudit() *cobra.Command {
	var t adminclient.Command
	var q auditlog.AuditRequest
	cmd := &cobra.Command{Use: "audit [WORD...]", Short: "Search the audit log", Long: auditHelp,
		Example: auditExample, Args: cobra.ArbitraryArgs}
	flags := cmd.Flags()
	flags.StringVar(&q.Actor, "actor", "", "`name` of the actor, such as staff:ann or key:shop")
	flags.StringVar(&q.Action, "action", "", "`name` of the action, such as staff.create")
	flags.StringVar(&q.Result, "result", "", "`result`: ok, refused, failed or unknown")
	cli.TimeFlag(flags, &q.Since, "since", cli.Ago, "the start")
	cli.TimeFlag(flags, &q.Until, "until", cli.Ago, "the end")
	flags.IntVar(&q.Limit, "limit", 50, "`number` of entries, at most 100")
	flags.StringVar(&q.Cursor, "cursor", "", "`cursor` from the previous page")
	asCSV := flags.Bool("csv", false, "print all matching entries as CSV")
	t.Join(cmd, func(cmd *cobra.Command, words []string) error {
		if q.Search = strings.Join(words, " "); *asCSV {
			return exportAudit(cmd, &t, &q.AuditFilter)
		}
		page, err := adminclient.Send(cmd.Context(), &t.Client, auditlog.List, &q)
		if err != nil {
			return err
		}
		if len(page.Entries) == 0 && page.Cursor == "" {
			cli.NoteNoMatch(cmd, "entries", "actor", "action", "result")
		}
		return t.Print(cmd, page, func(w io.Writer) error { return printAudit(w, page) })
	})
	return cmd
}

func printAudit(w io.Writer, page auditlog.AuditPage) error {
	table := cli.NewTable(w)
	fmt.Fprintln(table, "TIME\tACTOR\tACTION\tTARGET\tRESULT\tDETAILS")
	for _, e := range page.Entries {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n", timeText(e.Time), e.Actor,
			cli.Cell(e.Action), cli.Cell(e.Target), e.Result,
			cli.Plain(strings.TrimSpace(e.Details+" "+e.Error)))
	}
	if page.Cursor != "" {
		fmt.Fprintf(table, "\nfor older entries, add --cursor %s\n", page.Cursor)
	}
	return table.Flush()
}

func exportAudit(cmd *cobra.Command, t *adminclient.Command, q *auditlog.AuditFilter) error {
	if t.JSON() || cmd.Flags().Changed("limit") || cmd.Flags().Changed("cursor") {
		return exit.Usagef("--csv cannot be combined with -o json, --limit or --cursor")
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), admin.WriteTimeout)
	defer cancel()
	body, err := adminclient.Open(ctx, &t.Client, auditlog.Export, q)
	if err != nil {
		return err
	}
	defer body.Close()
	if _, err := io.Copy(cmd.OutOrStdout(), body); err != nil {
		return fmt.Errorf("the export is incomplete: %w", err)
	}
	return nil
}
