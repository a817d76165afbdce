package game

import (
	"cmp"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for notifications. Those that affect all players are separate routes, so that a
// missing user id cannot select everyone by accident.
var (
	ListNotifications = route.New(route.Spec{Name: "notification.list",
		Pattern: "GET /admin/notifications", Doc: "List a player's notifications, or broadcasts",
		Scope: route.SocialRead}, listNotifications)
	SendNotification = route.New(route.Spec{Name: "notification.send",
		Pattern: "POST /admin/notifications/send", Doc: "Notify a player",
		Scope: route.SocialWrite, Changes: true}, sendNotification)
	Broadcast = route.New(route.Spec{Name: "notification.broadcast",
		Pattern: "POST /admin/notifications/broadcast", Doc: "Notify all players",
		Scope: route.SocialWrite, Changes: true, Slow: true}, broadcast)
	EditNotification = route.New(route.Spec{Name: "notification.edit",
		Pattern: "POST /admin/notifications/edit", Doc: "Edit a player's notification",
		Scope: route.SocialWrite, Changes: true}, editNotification)
	DeleteNotification = route.New(route.Spec{Name: "notification.delete",
		Pattern: "POST /admin/notifications/delete", Doc: "Delete a player's notification",
		Scope: route.SocialWrite, Changes: true}, deleteNotification)
	WithdrawBroadcast = route.New(route.Spec{Name: "notification.withdraw",
		Pattern: "POST /admin/notifications/withdraw", Doc: "Delete a broadcast for all players",
		Scope: route.SocialWrite, Changes: true}, withdrawBroadcast)

	notificationRoutes = route.List(ListNotifications, SendNotification, Broadcast,
		EditNotification, DeleteNotification, WithdrawBroadcast)
)

// NotificationsRequest asks for a player's notifications, oldest first. Without a player, it asks
// for the notifications that were sent to everyone, newest first.
type NotificationsRequest struct {
	User route.ID `json:"user_id,omitzero" audit:"target"`
	route.Page
}

// StoredNotification is a persistent notification.
type StoredNotification struct {
	ID         route.ID  `json:"id"`
	Subject    string    `json:"subject"`
	Content    string    `json:"content"` // JSON text
	Code       int64     `json:"code,string"`
	Sender     route.ID  `json:"sender_id,omitzero"`
	SenderName string    `json:"sender_name,omitempty"`
	Created    time.Time `json:"created"`
}

// NotificationList is a page of notifications.
type NotificationList struct {
	Notifications []StoredNotification `json:"notifications"`
	Cursor        string               `json:"cursor,omitempty"`
}

func listNotifications(c *route.Call, q *NotificationsRequest) (list NotificationList, _ error) {
	var page notification.ListReply
	cursor, err := decodeCursor(q.Cursor)
	switch {
	case err != nil:
	case q.User == route.ID{}:
		page.Notifications, page.Next, err = notification.Broadcasts(c, c.Records, q.Limit, cursor)
	default:
		page, err = route.Do(c, notification.List,
			&notification.ListRequest{User: grid.ID(q.User), Limit: q.Limit, Cursor: cursor})
		if len(page.Notifications) < q.Limit { // a short page is the last, but has a cursor
			page.Next = nil
		}
	}
	if err != nil {
		return list, err
	}
	names, err := usernames(c,
		convert(page.Notifications, func(n notification.Notification) grid.ID { return n.Sender }))
	for _, n := range page.Notifications {
		list.Notifications = append(list.Notifications, StoredNotification{
			route.ID(n.ID), n.Subject, n.Content, int64(n.Code), route.ID(n.Sender),
			names[n.Sender], timeOf(n.Created)})
	}
	list.Cursor = encodeCursor(page.Next)
	return list, err
}

// NewNotification is a notification to send.
type NewNotification struct {
	Subject string `json:"subject" audit:"detail"`
	Content string `json:"content,omitempty"` // a JSON object as text; the default is {}
	Code    int32  `json:"code" audit:"detail"`
	// Persistent stores the notification. Otherwise only online players get it.
	Persistent bool `json:"persistent,omitempty" audit:"detail"`
	// RequestID is any unique text. A persistent notification is delivered once for each id.
	RequestID string `json:"request_id"`
}

func (n *NewNotification) request(users ...grid.ID) *notification.SendRequest {
	return &notification.SendRequest{Users: users, Notification: notification.Notification{
		ID: grid.ClientID(grid.ID{}, []byte(n.RequestID)), Subject: n.Subject,
		Content: cmp.Or(n.Content, "{}"), Code: int(n.Code), Persistent: n.Persistent}}
}

// NotifyRequest sends a notification to one player.
type NotifyRequest struct {
	User route.ID `json:"user_id" audit:"target"`
	NewNotification
}

func sendNotification(c *route.Call, q *NotifyRequest) (route.Empty, error) {
	r := q.request(grid.ID(q.User))
	if q.Persistent {
		had, _ := route.Do(c, notification.Get,
			&notification.GetRequest{User: r.Users[0], IDs: []grid.ID{r.Notification.ID}})
		c.Unchanged(len(had.Notifications) > 0)
	}
	return changePlayer(c, q.User, notification.Send, r)
}

func broadcast(c *route.Call, q *NewNotification) (route.Empty, error) {
	r := q.request()
	c.Target(r.Notification.ID.String())
	for {
		sent, err := route.Do(c, notification.Send, r)
		if r.Cursor = sent.Next; err != nil || r.Cursor == nil {
			return route.Empty{}, err
		}
	}
}

// EditNotificationRequest replaces the subject and content of a player's stored notification.
type EditNotificationRequest struct {
	User    route.ID `json:"user_id" audit:"target"`
	ID      route.ID `json:"id" audit:"target"`
	Subject string   `json:"subject" audit:"detail"`
	Content string   `json:"content"`
}

func editNotification(c *route.Call, q *EditNotificationRequest) (route.Empty, error) {
	change := notification.Change{
		User: grid.ID(q.User), ID: grid.ID(q.ID), Subject: q.Subject, Content: q.Content}
	found, err := route.Do(c, notification.Get,
		&notification.GetRequest{User: change.User, IDs: []grid.ID{change.ID}})
	if err != nil || len(found.Notifications) == 0 { // Edit ignores a missing notification
		return route.Empty{}, cmp.Or[error](err,
			fault.New(fault.NotFound, "the player does not have this notification"))
	}
	was := found.Notifications[0]
	c.Unchanged(was.Subject == q.Subject && was.Content == q.Content)
	return changePlayer(c, q.User, notification.Edit,
		&notification.EditRequest{Changes: []notification.Change{change}})
}

// DeleteNotificationRequest names one of a player's notifications.
type DeleteNotificationRequest struct {
	User route.ID `json:"user_id" audit:"target"`
	ID   route.ID `json:"id" audit:"target"`
}

func deleteNotification(c *route.Call, q *DeleteNotificationRequest) (route.Empty, error) {
	return changePlayer(c, q.User, notification.Delete,
		&notification.DeleteRequest{User: grid.ID(q.User), IDs: []grid.ID{grid.ID(q.ID)}})
}

// WithdrawRequest names a notification that was sent to all players.
type WithdrawRequest struct {
	ID route.ID `json:"id" audit:"target"`
}

func withdrawBroadcast(c *route.Call, q *WithdrawRequest) (route.Empty, error) {
	r, err := route.Do(c, notification.Withdraw, &notification.WithdrawRequest{ID: grid.ID(q.ID)})
	if err == nil && !r.Found {
		err = fault.New(fault.NotFound, "no stored broadcast has this id")
	}
	return route.Empty{}, err
}
