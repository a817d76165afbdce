package client

import (
	"context"

	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/storage"
)

// WriteObjects stores objects atomically and returns their new versions in order. Players may write
// only their own objects.
func (c *Client) WriteObjects(ctx context.Context, o ...storage.Object) ([]storage.Ack, error) {
	r, err := do(ctx, c, &storage.Write, &storage.WriteRequest{Objects: o})
	return r.Acks, err
}

// ReadObjects returns objects in the requested order, omitting missing and unreadable ones.
func (c *Client) ReadObjects(
	ctx context.Context, o ...storage.ObjectID,
) ([]storage.Object, error) {
	r, err := do(ctx, c, &storage.Read, &storage.ReadRequest{Objects: o})
	return r.Objects, err
}

// DeleteObjects deletes objects atomically. Deleting a missing object is an error, unless the
// caller is a backend and specifies no version.
func (c *Client) DeleteObjects(ctx context.Context, o ...storage.ObjectID) error {
	return exec(ctx, c, &storage.Delete, &storage.DeleteRequest{Objects: o})
}

// ListObjects returns a page of the objects of a collection.
func (c *Client) ListObjects(
	ctx context.Context, r storage.ListRequest,
) (storage.ListReply, error) {
	return do(ctx, c, &storage.List, &r)
}

// FindObjects returns a page of results from a storage index that a server-side script registered.
// It requires the server key.
func (c *Client) FindObjects(ctx context.Context, r index.FindRequest) (storage.ListReply, error) {
	return do(ctx, c, &index.Find, &r)
}
