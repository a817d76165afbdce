package importer_test

import (
	"testing"

	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/notification"
)

type edgeListCursor struct{ State, Position int64 }

func TestFriends(t *testing.T) {
	src := playerSource(t, 6)
	src.Exec(`insert into user_edge (source_id, destination_id, state, position, update_time)
		select p(a), p(b), state, 1e18 + at, to_timestamp(1.5e9 - at) from (values
			(1, 4, 0, 0), (4, 1, 0, 0), (1, 3, 0, 1), (3, 1, 0, 1), (1, 2, 0, 9000), (2, 1, 0, 9000),
			(1, 5, 3, 10000), (1, 6, 3, 20000), (6, 1, 3, 20000)) v (a, b, state, at)`)
	importtest.EachStore(t, func(t *testing.T, node *importtest.Node) {
		importtest.Import(t, src, node)
		c := gameClient{t: t, node: node}
		ann, blocked, cursor := c.as(1), c.as(5), savedCursor(t, edgeListCursor{0, 1e18 + 9000})
		ann.wantList("/v2/friend", "username", "p4 p3 p2 p5 p6")
		ann.want(200, "GET /v2/friend?limit=1", "", `"update_time":"2017-07-14T02:40:00Z"`)
		ann.want(200, "GET /v2/account", "", `"edge_count":5`)
		ann.wantList("/v2/friend?cursor="+cursor, "username", "p2 p5 p6")
		ann.wantList("/v2/friend?state=0&cursor="+cursor, "username", "p2")
		ann.want(400, "GET /v2/friend?state=3&cursor="+cursor, "")
		blocked.wantList("/v2/friend?cursor="+savedCursor(t, edgeListCursor{4, 0}), "username", "")
		blocked.want(200, "POST /v2/friend?usernames=p1", "")
		blocked.wantList("/v2/friend", "username", "")
		ann.want(200, "DELETE /v2/account", "")
		wantNoRows(c, friend.Table)
	})
}

func TestGroups(t *testing.T) {
	type groupListCursor struct {
		Name, ID  string
		EdgeCount int32
	}
	src := playerSource(t, 5)
	src.Exec(`insert into groups (id, creator_id, name, edge_count)
			values (p(101), p(99), 'Owls', 3), (p(102), p(1), 'owls', 1);
		insert into group_edge (source_id, destination_id, state, position)
		select p(a), p(b), state, 1e18 + at from (values (101, 1, 0, 0), (101, 3, 2, 1000), (101, 2, 2, 2000),
			(101, 4, 4, 3000), (101, 99, 4, 4000), (102, 1, 0, 5000)) v (a, b, state, at)`)
	importtest.EachStore(t, func(t *testing.T, node *importtest.Node) {
		importtest.Import(t, src, node)
		c, owls := gameClient{t: t, node: node}, "/v2/group/"+playerID(101).String()
		c.as(4).want(200, "POST "+owls+"/join", "") // has no effect, because of the ban
		c.as(5).want(200, "POST "+owls+"/join", "")
		ann := c.as(1)
		ann.wantList(owls+"/user", "username", "p1 p3 p2 p5")
		ann.wantList(owls+"/user?state=4", "username", "p4")
		ann.wantList(owls+"/user?cursor="+savedCursor(t, edgeListCursor{2, 1e18 + 2000}), "username", "p2 p5")
		ann.wantList("/v2/user/"+playerID(1).String()+"/group?cursor="+savedCursor(t, edgeListCursor{0, 1e18 + 5000}),
			"name", "owls")
		search := "/v2/group?limit=9&cursor=" + savedCursor(t, groupListCursor{"Owls", playerID(101).String(), 3})
		ann.wantList(search+"&name=ow%25", "name", "owls")
		ann.wantList(search+"&members=9&open=true", "name", "owls")
		ann.want(200, "GET "+search, "", `"edge_count":4`, playerID(99).String())
		ann.want(409, "POST /v2/group", `{"name":"Owls"}`)
	})
}

func TestGroupAboveTheMemberLimit(t *testing.T) {
	const members = group.MembersMax + 1
	src, c := playerSource(t, members+1), gameClient{t: t, node: importtest.StartNode(t)}
	src.Exec(`insert into groups (id, creator_id, name, edge_count, max_count) values (p(0), p(1), 'All', $1, 99999)`,
		members)
	src.Exec(`insert into group_edge (source_id, destination_id, state, position)
		select p(0), p(n), least(n - 1, 2), n from generate_series(1, $1) n`, members)
	src.Exec(`analyze`)
	importtest.Import(t, src, c.node)
	c.as(members+1).want(200, "POST /v2/group/"+playerID(0).String()+"/join", "")
	c.as(1).want(200, "DELETE /v2/group/"+playerID(0).String(), "")
	wantNoRows(c, group.Groups, group.Names, group.Members)
}

func TestNotifications(t *testing.T) {
	type notificationCacheableCursor struct {
		NotificationID []byte
		CreateTime     int64
	}
	importtest.EachStore(t, func(t *testing.T, node *importtest.Node) {
		src, c := playerSource(t, 2), gameClient{t: t, node: node}
		seconds := []int64{1, 2, 2, 2, 3, 4} // the creation times of the notifications 1 to 6
		src.Exec(`insert into notification (id, user_id, subject, code, sender_id, create_time)
			select p(n::int), p(1), n, 1, p(99), to_timestamp(1e9 + at)
			from unnest($1::int[]) with ordinality v (at, n)`, seconds)
		importtest.Import(t, src, node)
		src.Exec(`delete from notification where id in (p(1), p(4), p(6))`)
		if r := importtest.Import(t, src, node); r.Deleted != 3 || r.Written != 1 {
			t.Errorf("want 3 deletions and a new count: %+v", r)
		}
		backendCall(c, notification.Send, &notification.SendRequest{Users: []grid.ID{playerID(1), playerID(2)},
			Notification: notification.Notification{Subject: "new", Content: "{}", Code: 1, Persistent: true}})
		const list = "/v2/notification?limit=9&cacheable_cursor="
		ann, bob := c.as(1), c.as(2)
		for i, want := range []string{"2 3 5 new", "3 5 new", "5 new", "5 new", "new", "new"} {
			id := playerID(i + 1)
			cursor := savedCursor(t, notificationCacheableCursor{id[:], 1e18 + seconds[i]*1e9})
			ann.wantList(list+cursor, "subject", want)
			bob.wantList(list+cursor, "subject", "new")
		}
		ann.want(200, "DELETE /v2/notification?ids="+playerID(3).String(), "")
		ann.wantList(list+savedCursor(t, notificationCacheableCursor{}), "subject", "2 5 new")
	})
}
