package staff

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/route"
)

const staffHelp = `Manage the accounts with which staff log in to the web console. A change applies
at once on all nodes. For a forgotten password, use "update --reset-password".
The manual lists what each role may do:
` + manual.Main + `docs/reference/roles.md`

func newStaff() *cobra.Command {
	group := cli.Group("staff", "Manage staff accounts", staffHelp)
	group.Example = "  throng admin staff add ann --role support\n  throng admin staff list"
	group.AddCommand(newAdd(), newUpdate(), newRequireCodes(),
		adminclient.NewCommand(&cobra.Command{Use: "list", Short: "List staff accounts",
			Long:    "List the staff accounts, including the temporary accounts of login links.",
			Example: "  throng admin staff list"}, listStaff, printStaff),
		removal(&cobra.Command{Use: "remove NAME", Short: "Remove a staff account",
			Long:    "Remove a staff account and end its sessions. Its audit entries stay.",
			Example: "  throng admin staff remove ann"},
			access.RemoveStaff, "Remove the staff account %s?", "is removed"))
	return group
}

func listStaff(cmd *cobra.Command, t *adminclient.Client, _ []string) (access.StaffPage, error) {
	all := access.StaffPage{Staff: []access.StaffAccount{}}
	for {
		page, err := adminclient.Send(cmd.Context(), t, access.ListStaff,
			&route.Page{Cursor: all.Cursor})
		page.Staff = append(all.Staff, page.Staff...)
		if all = page; err != nil || all.Cursor == "" {
			return all, err
		}
	}
}

func printStaff(w io.Writer, all access.StaffPage) {
	fmt.Fprintln(w, "NAME\tROLE\tKIND\tONE-TIME CODES\tDISABLED\tLAST LOGIN\tLIMITED TO")
	for _, a := range all.Staff {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", a.Name, a.Role, a.Kind,
			cli.Yes(a.CodeEnabled), cli.Yes(a.Disabled), timeText(a.LastLogin),
			scopesText(a.Scopes))
	}
}

// changed is an account after a change. Password is set only if this command generated it.
type changed struct {
	access.StaffAccount
	Password string `json:"password,omitempty"`
}

func printChanged(w io.Writer, c changed) {
	printStaff(w, access.StaffPage{Staff: []access.StaffAccount{c.StaffAccount}})
	if c.Password != "" {
		fmt.Fprintf(w, "\npassword (shown only once): %s\n", c.Password)
	}
}

func addPasswordFile(cmd *cobra.Command) *string {
	return cmd.Flags().String("password-file", "", "`file` with the password, or - for stdin")
}

// choosePassword reads a password from a file. Without a file it generates one, and saves it in c.
func (c *changed) choosePassword(cmd *cobra.Command, file string) (string, error) {
	in := cmd.InOrStdin()
	if file == "" {
		c.Password = rand.Text()
		return c.Password, nil
	} else if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return "", fmt.Errorf("read the password: %w", err)
		}
		defer f.Close()
		in = f
	}
	lines := bufio.NewScanner(in)
	if !lines.Scan() || lines.Text() == "" {
		return "", exit.Usagef("--password-file: want the password on the first line")
	}
	return strings.TrimPrefix(lines.Text(), "\uFEFF"), nil
}

const limitUsage = "limit the account to these `scopes` of its role"

func newAdd() *cobra.Command {
	var q access.CreateStaffRequest
	cmd := &cobra.Command{Use: "add NAME", Short: "Add a staff account", Args: oneName,
		Long:    "Add a staff account. Without --password-file, a random password is printed once.",
		Example: "  throng admin staff add ann --role support"}
	addRole(cmd, &q.Role, route.Viewer)
	scopes := addScopes(cmd, limitUsage)
	file := addPasswordFile(cmd)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (c changed, err error) {
			q.Name, q.Scopes = args[0], scopes()
			if len(q.Scopes) == 0 && cmd.Flags().Changed("scopes") {
				return c, exit.Usagef("--scopes is empty: omit it to give all of the role's scopes")
			}
			if q.Password, err = c.choosePassword(cmd, *file); err == nil {
				c.StaffAccount, err = adminclient.Send(cmd.Context(), t, access.CreateStaff, &q)
			}
			return c, err
		}, printChanged)
}

func newUpdate() *cobra.Command {
	var q access.UpdateStaffRequest
	cmd := &cobra.Command{Use: "update NAME", Short: "Change a staff account", Args: oneName,
		Long: "Change a staff account. A new password, --reset-codes and --disabled also end\n" +
			"the account's sessions.",
		Example: "  throng admin staff update ann --role developer\n" +
			"  throng admin staff update ann --reset-password --reset-codes"}
	addRole(cmd, &q.Role, "")
	scopes := addScopes(cmd, limitUsage)
	flags, file := cmd.Flags(), addPasswordFile(cmd)
	reset := flags.Bool("reset-password", false, "set a random password and print it")
	disabled := flags.Bool("disabled", false, "refuse logins; --disabled=false allows them again")
	flags.BoolVar(&q.AllScopes, "all-scopes", false, "remove the limit that --scopes has set")
	flags.BoolVar(&q.ResetCodes, "reset-codes", false, "remove the one-time codes")
	flags.BoolVar(&q.Logout, "logout", false, "end all sessions")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (c changed, err error) {
			if flags.Changed("disabled") {
				q.Disabled = disabled
			}
			if flags.Changed("scopes") {
				q.Scopes = new(scopes())
			}
			if *reset || *file != "" {
				if q.Password, err = c.choosePassword(cmd, *file); err != nil {
					return c, err
				}
			}
			if q == (access.UpdateStaffRequest{}) {
				return c, exit.Usagef("nothing to change: give a flag such as --role")
			}
			q.Name = args[0]
			c.StaffAccount, err = adminclient.Send(cmd.Context(), t, access.UpdateStaff, &q)
			return c, err
		}, printChanged)
}

func newRequireCodes() *cobra.Command {
	cmd := &cobra.Command{Use: "require-codes", Short: "Require one-time codes for all staff",
		Long: "Require one-time codes. Staff who log in with a password can then do nothing\n" +
			"until they have set up an authenticator app in the console.",
		Example: "  throng admin staff require-codes\n  throng admin staff require-codes --off"}
	off := cmd.Flags().Bool("off", false, "make one-time codes optional again")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (access.StaffPolicy, error) {
			return adminclient.Send(cmd.Context(), t, access.SetPolicy,
				&access.StaffPolicy{RequireCodes: !*off})
		}, func(w io.Writer, p access.StaffPolicy) {
			fmt.Fprintln(w, "one-time codes are required:", cli.Yes(p.RequireCodes))
		})
}
