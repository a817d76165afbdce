// Package exposed derives the commands of operations that are declared with grid.Admin.
package exposed

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/user"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/netio/operations"
)

// summaryBytesMax is the longest summary of a feature that is joined from its commands' summaries.
const summaryBytesMax = 80

// AddCommands adds a command for each derived route to the group that is named after its feature.
// If admin has no such group, it gets one under the given heading.
func AddCommands(admin *cobra.Command, heading string, routes []*route.Route) {
	byFeature := map[string][]*cobra.Command{}
	for _, r := range routes {
		if r.Operation == nil {
			continue
		}
		feature, verb, _ := strings.Cut(dashed(r.Name), ".")
		byFeature[feature] = append(byFeature[feature], newCommand(r, feature, verb))
	}
	for _, feature := range slices.Sorted(maps.Keys(byFeature)) {
		commands := byFeature[feature]
		group := subcommand(admin, feature)
		if group == nil {
			short := summary(feature, commands)
			group = cli.Group(feature, short, short+".")
			cli.AddCommands(admin, heading, group)
		}
		group.Example = cmp.Or(group.Example, commands[0].Example)
		group.AddCommand(commands...)
	}
}

// subcommand returns the subcommand with the given name, or nil.
func subcommand(parent *cobra.Command, name string) *cobra.Command {
	for _, cmd := range parent.Commands() {
		if cmd.Name() == name {
			return cmd
		}
	}
	return nil
}

// summary describes a feature with the summaries of its commands, which come from the comments on
// its operations. If they are too long together, it names the commands instead.
func summary(feature string, commands []*cobra.Command) string {
	var joined strings.Builder
	joined.WriteString(commands[0].Short)
	var names strings.Builder
	names.WriteString(commands[0].Name())
	for _, cmd := range commands[1:] {
		first, size := utf8.DecodeRuneInString(cmd.Short)
		joined.WriteString("; " + string(unicode.ToLower(first)) + cmd.Short[size:])
		names.WriteString(", " + cmd.Name())
	}
	if len(commands) > 1 && len(joined.String()) > summaryBytesMax {
		return fmt.Sprintf("Manage %s (%s)", feature, names.String())
	}
	return joined.String()
}

func dashed(name string) string { return strings.ReplaceAll(name, "_", "-") }

func newCommand(r *route.Route, feature, verb string) *cobra.Command {
	comments := operations.Comments()
	cmd := &cobra.Command{Use: verb, Short: r.Doc, Long: cmp.Or(comments[r.Name], r.Doc),
		Example: "  throng admin " + feature + " " + verb}
	for i, m := range r.Operation.Request.Members {
		what := strings.NewReplacer("string", "text", "object", "JSON", "array", "JSON").
			Replace(m.Schema["type"].(string))
		fallback := m.Name
		if m.Name == "user" {
			what = "player"
			fallback = "user id, username or login identity"
			cmd.Example += " --user ann"
		} else if i == 0 && what == "text" || m.Name == "number" {
			cmd.Example += " --" + dashed(m.Name) + " " + strings.ToUpper(m.Name)
		}
		comment := strings.ReplaceAll(cmp.Or(comments[m.Field], fallback), "`", "")
		cmd.Flags().String(dashed(m.Name), "", comment+" (`"+what+"`)")
		namesPlayer := m.Name == "user" || m.Name == "email"
		if namesPlayer && r.Changes {
			cli.MarkChoosesPlayers(cmd.Flags(), m.Name)
		}
	}
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (json.RawMessage, error) {
			return send(cmd, t, r)
		}, func(w io.Writer, reply json.RawMessage) { printReply(w, r.Operation.Reply, reply) })
}

// send calls a route with the request that the command's flags describe.
func send(cmd *cobra.Command, t *adminclient.Client, r *route.Route) (json.RawMessage, error) {
	tree, query := map[string]any{}, url.Values{}
	for _, m := range r.Operation.Request.Members {
		flag := cmd.Flags().Lookup(dashed(m.Name))
		if !flag.Changed {
			continue
		}
		text := flag.Value.String()
		if m.Name == "user" {
			id, err := user.ID(cmd, t, text)
			if err != nil {
				return nil, err
			}
			text = id.String()
		}
		value, err := m.ParseText(text)
		if err != nil {
			return nil, exit.Usagef("--%s: %s is not valid JSON", flag.Name, cli.Quote(text))
		}
		tree[m.Name], query[m.Name] = value, []string{text}
	}
	q, wrong := r.Operation.NewRequest(tree)
	if wrong != nil {
		return nil, exit.Usagef("%s", fault.Of(wrong.Fault()).Message)
	}
	path, body := r.Path(), r.Operation.Request.Append(nil, reflect.ValueOf(q).Elem())
	if r.InQuery() {
		path, body = path+"?"+query.Encode(), nil
	}
	return adminclient.SendEncoded[json.RawMessage](cmd.Context(), t, r, path, body)
}

// printReply prints a list of objects as a table, and any other member as a name and a value.
func printReply(w io.Writer, f *jsonform.Form, reply json.RawMessage) {
	comments := operations.Comments()
	var values map[string]json.RawMessage
	_ = json.Unmarshal(reply, &values) // a member that is missing is printed as "-"
	if len(f.Members) == 0 {
		fmt.Fprintln(w, "done")
	}
	for _, m := range f.Members {
		if m.Items == nil || m.Items.Members == nil {
			fmt.Fprintf(w, "%s\t%s\n", m.Name, cell(comments[m.Field], values[m.Name]))
			continue
		}
		var rows []map[string]json.RawMessage
		_ = json.Unmarshal(values[m.Name], &rows)
		printRow(w, m.Items, func(name, _ string) string { return strings.ToUpper(name) })
		for _, row := range rows {
			printRow(w, m.Items,
				func(name, field string) string { return cell(comments[field], row[name]) })
		}
	}
}

func printRow(w io.Writer, f *jsonform.Form, cellOf func(name, field string) string) {
	var cells []string
	for _, m := range f.Members {
		cells = append(cells, cellOf(m.Name, m.Field))
	}
	fmt.Fprintln(w, strings.Join(cells, "\t"))
}

// cell formats the value of a field. The field's comment tells whether a number is a time.
func cell(comment string, value json.RawMessage) (text string) {
	if json.Unmarshal(value, &text) != nil {
		text = string(value)
	}
	if n, _ := strconv.ParseInt(text, 10, 64); n > 0 && strings.Contains(comment, "Unix") &&
		strings.Contains(comment, "microseconds") {
		return time.UnixMicro(n).UTC().Format(time.RFC3339)
	}
	return cli.Cell(text)
}
