package client

import (
	"context"

	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/storage"
)

// WriteObjects stores objects, all of them or none, and says in their order what version each has
// now. Players write their own.
func (c *Client) WriteObjects(ctx context.Context, o ...storage.Object) ([]storage.Ack, error) {
	r, err := do(ctx, c, &storage.Write, &storage.WriteRequest{Objects: o})
	return r.Acks, err
}

// ReadObjects returns objects in the order asked, without those that are not there or that the user
// may not read.
func (c *Client) ReadObjects(
	ctx context.Context, o ...storage.ObjectID,
) ([]storage.Object, error) {
	r, err := do(ctx, c, &storage.Read, &storage.ReadRequest{Objects: o})
	return r.Objects, err
}

// DeleteObjects deletes objects, all of them or none: one that is not there is an error, unless a
// server names it without a version.
func (c *Client) DeleteObjects(ctx context.Context, o ...storage.ObjectID) error {
	_, err := do(ctx, c, &storage.Delete, &storage.DeleteRequest{Objects: o})
	return err
}

// ListObjects returns a page of the objects of a collection.
func (c *Client) ListObjects(
	ctx context.Context, r storage.ListRequest,
) (storage.ListReply, error) {
	return do(ctx, c, &storage.List, &r)
}

// FindObjects returns a page of the objects in an index that the server's modules have registered.
// Only a server may.
func (c *Client) FindObjects(ctx context.Context, r index.FindRequest) (storage.ListReply, error) {
	return do(ctx, c, &index.Find, &r)
}
