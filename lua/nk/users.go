package nk

import (
	"fmt"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
)

func (m *Module) users() map[string]lua.LGFunction {
	ban := func(banned bool) lua.LGFunction {
		return func(l *lua.LState) int {
			for _, user := range ids(l, 1, "user ID") {
				_, err := try(m, account.Ban, &account.BanRequest{User: user, Banned: banned})
				if fault.CodeOf(err) != fault.NotFound { // who is not there is passed over
					check(l, "failed to ban users", err)
				}
			}
			return 0
		}
	}
	return map[string]lua.LGFunction{
		"users_get_id": func(l *lua.LState) int {
			return m.pushPeople(l, m.people(l, ids(l, 1, "user ID"), nil))
		},
		"users_get_username": func(l *lua.LState) int {
			l.CheckTable(1)
			return m.pushPeople(l, m.people(l, nil, texts(l, 1, "username")))
		},
		"users_get_random": func(l *lua.LState) int {
			accounts := account.Client{Calls: m.draws()}
			some, err := accounts.Some(m.state.CallContext(), countOf(l))
			check(l, "failed to get users", err)
			return m.pushPeople(l, m.people(l, some, nil))
		},
		"users_ban_id":   ban(true),
		"users_unban_id": ban(false),
	}
}

// randomMax is how many users or groups a script gets at random at once.
const randomMax = 1000

// countOf returns how many are wanted at random.
func countOf(l *lua.LState) int {
	count := l.OptInt(1, 0)
	if count < 0 || count > randomMax {
		l.ArgError(1, fmt.Sprintf("count must be 0-%d", randomMax))
	}
	return count
}
