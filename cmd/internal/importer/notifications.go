package importer

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/notification"
)

var (
	notificationRows      = bulk.Rows(notification.Table)
	notificationCountRows = bulk.Rows(notification.Counts)
)

var notificationsTable = Table{Name: "notification", Read: readNotifications,
	Sets: []*bulk.Set{notificationCountRows, notificationRows}}

func readNotifications(r *Reader) error {
	var user grid.ID
	var n notification.Notification
	var content JSON
	var list notification.ImportedList
	err := r.Each(`select user_id, id, subject, content, code, sender_id, create_time
		from notification order by user_id, create_time, id`,
		[]any{&user, &n.ID, &n.Subject, &content, &n.Code, &n.Sender, (*Time)(&n.Created)},
		func() error {
			if user == (grid.ID{}) {
				r.Note(n.ID.String(), "a notification is addressed to the system user",
					"it is left out, because no player can read it")
				return nil
			}
			if user != list.User {
				putNotificationCounts(r, &list)
				list = notification.ImportedList{User: user}
			}
			noteLargeJSON(r, n.ID, content, grid.MetadataBytesDefault)
			n.Content = string(content)
			r.PutRow(notificationRows, list.Add(&n))
			return nil
		})
	putNotificationCounts(r, &list)
	return err
}

func putNotificationCounts(r *Reader, list *notification.ImportedList) {
	if list.User == (grid.ID{}) {
		return
	}
	row, overLimit := list.CountRow()
	if overLimit {
		r.Note(userLabel(list.User),
			fmt.Sprintf("the player has more than %d notifications, or %d from other players",
				notification.BackendKeptMax, notification.KeptMax),
			"all are imported, but each new notification replaces the oldest one")
	}
	r.PutRow(notificationCountRows, row)
}
