package storage

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/game"
)

// objectAction does a command's work, and returns the object to print.
type objectAction func(*adminclient.Client, *game.ObjectName) (game.StoredObject, error)

// objectCommand completes a command whose arguments and flags name one object.
func objectCommand(
	cmd *cobra.Command, text func(io.Writer, game.StoredObject), run objectAction,
) *cobra.Command {
	cmd.Use += " COLLECTION KEY"
	cmd.Args = cli.Args(2, "give a collection and a key")
	owner := addOwner(cmd)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (game.StoredObject, error) {
			id, err := owner.id(cmd, t)
			if err != nil || id == nil {
				return game.StoredObject{}, cmp.Or(err, errOwner)
			}
			return run(t, &game.ObjectName{Owner: *id, Collection: args[0], Key: args[1]})
		}, text)
}

// changeCommand is objectCommand for a command that changes the object.
func changeCommand(
	cmd *cobra.Command, text func(io.Writer, game.StoredObject), run objectAction,
) *cobra.Command {
	cmd = objectCommand(cmd, text, run)
	cli.MarkChoosesPlayers(cmd.Flags(), "user", "global")
	return cmd
}

func newGet() *cobra.Command {
	cmd := &cobra.Command{Use: "get", Short: "Print a storage object",
		Long:    "Print a storage object's value. With -o json, add its version and permissions.",
		Example: "  throng admin storage get inventory backpack --user ann > backpack.json"}
	return objectCommand(cmd, func(w io.Writer, o game.StoredObject) {
		fmt.Fprintf(w, "%s\n", jsonscan.Printable([]byte(o.Value)))
	}, func(t *adminclient.Client, name *game.ObjectName) (game.StoredObject, error) {
		return adminclient.Send(cmd.Context(), t, game.GetObject, name)
	})
}

const putHelp = `Create or edit a storage object. Its value is a JSON object.

To edit an object, pass the --version that 'throng admin storage list' shows. The
command then fails if the object has changed since. Use --force instead to replace
any version. An edit keeps the permissions unless you set them. A new object can
be read and written by its owner.`

func newPut() *cobra.Command {
	var q game.WriteObjectRequest
	cmd := &cobra.Command{Use: "put", Short: "Create or edit a storage object", Long: putHelp,
		Example: `  throng admin storage put inventory sword --user ann --value '{"level":3}'
  throng admin storage put config shop --global --force --value '{"open":true}'`}
	cmd.Flags().StringVar(&q.Value, "value", "", "the `JSON` to store, or - for standard input")
	cmd.Flags().StringVar(&q.Version, "version", "", "the `version` to replace")
	cmd.Flags().StringVar(&q.Read, "read", "", "`players` who may read it: owner, all or none")
	cmd.Flags().StringVar(&q.Write, "write", "", "`players` who may write it: owner or none")
	force := cmd.Flags().Bool("force", false, "without --version, replace the current version")
	return changeCommand(cmd, func(w io.Writer, o game.StoredObject) {
		printList(w, game.ObjectList{Objects: []game.StoredObject{o}})
	}, func(t *adminclient.Client, name *game.ObjectName) (o game.StoredObject, err error) {
		if q.Value, err = readValue(cmd, q.Value); err != nil {
			return o, err
		}
		if q.ObjectName = *name; *force && q.Version == "" {
			o, err = adminclient.Send(cmd.Context(), t, game.GetObject, name)
			if q.Version = o.Version; err != nil && fault.CodeOf(err) != fault.NotFound {
				return o, err
			}
		}
		return adminclient.Send(cmd.Context(), t, game.WriteObject, &q)
	})
}

// readValue returns the JSON text that the --value flag selects.
func readValue(cmd *cobra.Command, value string) (string, error) {
	if value == "-" {
		b, err := io.ReadAll(io.LimitReader(cmd.InOrStdin(), game.WriteObject.BodyBytes))
		if err != nil {
			return "", fmt.Errorf("read the value: %w", err)
		}
		value = strings.TrimSpace(string(b))
	}
	if value == "" || strings.ToValidUTF8(value, "") != value {
		return "", exit.Usagef("--value must be a JSON object in UTF-8")
	}
	return value, nil
}

func newDelete() *cobra.Command {
	cmd := &cobra.Command{Use: "delete", Short: "Delete a storage object",
		Long:    "Delete a storage object, after a confirmation. With -o json, print the object.",
		Example: "  throng admin storage delete inventory sword --user ann --yes"}
	sure := cmd.Flags().Bool("yes", false, "skip the confirmation prompt")
	version := cmd.Flags().String("version", "", "fail unless the object has this `version`")
	return changeCommand(cmd, func(w io.Writer, o game.StoredObject) {
		fmt.Fprintln(w, describe(&o), "is deleted")
	}, func(t *adminclient.Client, name *game.ObjectName) (game.StoredObject, error) {
		o, err := adminclient.Send(cmd.Context(), t, game.GetObject, name)
		if err == nil && !*sure {
			err = cli.Confirm(cmd, "Permanently delete "+describe(&o)+"?")
		}
		if err == nil {
			_, err = adminclient.Send(cmd.Context(), t, game.DeleteObject,
				&game.DeleteObjectRequest{ObjectName: *name, Version: cmp.Or(*version, o.Version)})
		}
		return o, err
	})
}

func describe(o *game.StoredObject) string {
	return fmt.Sprintf("%s in %s of %s", cli.Quote(o.Key), cli.Quote(o.Collection), ownerName(o))
}
