"""Finds users by their e-mail addresses, which no two of them share."""

import ringhold


def set_email(client: ringhold.Client, store: ringhold.Store[str], user: str, email: str) -> bool:
    """Returns False if another user has the address."""

    def work(tx: ringhold.Transaction) -> bool:
        if tx.get(store, f"by-email/{email}") not in (None, user):
            return False
        if (old := tx.get(store, f"users/{user}")) is not None:
            tx.delete(store, f"by-email/{old}")
        tx.put(store, f"users/{user}", email)
        tx.put(store, f"by-email/{email}", user)
        return True

    return client.transact(work)


def find(store: ringhold.Store[str], email: str) -> str | None:
    return store.get(f"by-email/{email}")
