"""Numbers posts without gaps, and pages through them from the newest. The store's prefix needs a {tag}."""

import ringhold


def post(client: ringhold.Client, posts: ringhold.Store[str], text: str) -> None:
    def work(tx: ringhold.Transaction) -> None:
        newest = max(tx.scan(posts, limit=1, reverse=True), default="0")
        # With leading zeros, the keys sort as the numbers do.
        tx.put(posts, f"{int(newest) + 1:012}", text)

    client.transact(work)


def page(posts: ringhold.Store[str], size: int, after: str | None = None) -> list[ringhold.Entry[str]]:
    """For the next page, give the key of the last entry. New posts do not shift the pages."""
    return list(posts.scan(reverse=True, limit=size, after=after))
