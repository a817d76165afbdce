package tests_test

import (
	"testing"

	"github.com/thronggrid/throng/grid/script/harness"
)

// TestBroadcasts checks the recipients and the order of broadcasts on the simulated clock.
func TestBroadcasts(t *testing.T) {
	const module = `local nk = require("nakama")
	nk.register_cron(function() nk.notification_send_all("daily", {}, 1, true) end, "daily", "@daily")`
	const source = `local nk, test = require("nakama"), require("throng.test")
	local function subjects(user)
		local all = {}
		for i, n in ipairs((nk.notifications_list(user))) do all[i] = n.subject end
		return table.concat(all, " ")
	end
	local ada = test.player("ada")
	nk.notification_send(ada, "before", {}, 1, nil, true)
	nk.notification_send_all("gift", {}, 1, true)
	nk.notification_send(ada, "after", {}, 1, nil, true)
	local bo = test.player("bo")
	test.advance(86400)
	test.equal({subjects(ada), subjects(bo)}, {"before gift after daily", "daily"})
	assert(nk.account_export_id(ada):find("gift") and not nk.account_export_id(bo):find("gift"))
	local id = nk.notifications_list(bo)[1].id
	nk.notifications_update({{id = id, user_id = bo, subject = "read"}})
	test.equal({subjects(ada), subjects(bo)}, {"before gift after daily", "read"})
	test.equal({nk.notification_withdraw(id), nk.notification_withdraw(id)}, {true, false})
	test.equal({subjects(ada), subjects(bo)}, {"before gift after", ""})`
	results := run(t, harness.Options{}, map[string]string{"a.lua": module, "a_test.lua": source})
	if len(results) != 1 || results[0].Error != "" {
		t.Errorf("%#v", results)
	}
}
