package nakama

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/notification"
)

var notificationMethods = []Method{
	{Name: "ListNotifications", Route: "GET /v2/notification", Handler: Handle(listNotifications)},
	{Name: "DeleteNotifications", Route: "DELETE /v2/notification",
		Handler: Handle(deleteNotifications)},
}

// Notification is an in-app notification. The pb tags are its protobuf field numbers.
type Notification struct {
	ID         string    `json:"id" pb:"1"`
	Subject    string    `json:"subject" pb:"2"`
	Content    string    `json:"content" pb:"3"`
	Code       int       `json:"code" pb:"4"`
	SenderID   string    `json:"sender_id,omitempty" pb:"5"`
	CreateTime time.Time `json:"create_time" pb:"6"`
	Persistent bool      `json:"persistent,omitempty" pb:"7"`
}

// NewNotification converts a notification. SenderID is empty if the server sent it.
func NewNotification(n *notification.Notification) Notification {
	return Notification{n.ID.String(), n.Subject, n.Content, n.Code, alias.IDText(n.Sender),
		exactTime(n.Created).Truncate(time.Second), n.Persistent}
}

type listNotificationsRequest struct {
	Limit  *int   `json:"limit" pb:"1,value"`
	Cursor string `json:"cacheable_cursor" pb:"2"`
}

type notificationList struct {
	Notifications []Notification `json:"notifications,omitempty" pb:"1"`
	Cursor        string         `json:"cacheable_cursor" pb:"2"`
}

func listNotifications(c *Call, q *listNotificationsRequest) (out notificationList, err error) {
	r := new(notification.ListRequest)
	if r.Limit, r.Cursor, err = pagination(*q).parse(1, notification.PageMax); err != nil {
		return out, err
	}
	page, err := do(c, notification.List, r)
	all := convertAll(page.Notifications, NewNotification)
	for i := range all {
		all[i].Content = normalize(all[i].Content)
	}
	return notificationList{all, alias.OfCursor(page.Next)}, err
}

// errNotificationID is the error for a malformed ID, which Nakama reports as Internal. Transports
// normally log an Internal error and hide its message. Setting Thrown prevents both.
var errNotificationID = &fault.Error{Code: fault.Internal, Thrown: true,
	Message: "Error while deleting notifications."}

type deleteNotificationsRequest struct {
	IDs []string `json:"ids" pb:"1"`
}

func deleteNotifications(c *Call, q *deleteNotificationsRequest) (out Empty, err error) {
	ids := make([]grid.ID, len(q.IDs))
	for i, text := range q.IDs {
		if ids[i], err = parseID(text, errNotificationID); err != nil {
			return out, err
		}
	}
	return noReply(do(c, notification.Delete, &notification.DeleteRequest{IDs: ids}))
}
