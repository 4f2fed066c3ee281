"""The blocking client of Ringhold. `ringhold.aio` has the same for asyncio."""

from . import aio
from ._blocking import Available, Client, Keyspace, Lock, Store, Transaction, Watch, connect
from ._errors import ConditionFailed, Error, Fenced, Indeterminate, Refused, Unavailable
from ._mirror import Mirror
from ._settings import Password, Tls, Token, TokenFile
from ._sql import SqlResult
from ._values import (
    BYTES,
    JSON,
    STRINGS,
    Change,
    Codec,
    Delete,
    Entry,
    Expire,
    Fence,
    Increment,
    Persist,
    Put,
    Siblings,
)

__all__ = [
    "BYTES",
    "JSON",
    "STRINGS",
    "Available",
    "Change",
    "Client",
    "Codec",
    "ConditionFailed",
    "Delete",
    "Entry",
    "Error",
    "Expire",
    "Fence",
    "Fenced",
    "Increment",
    "Indeterminate",
    "Keyspace",
    "Lock",
    "Mirror",
    "Password",
    "Persist",
    "Put",
    "Refused",
    "Siblings",
    "SqlResult",
    "Store",
    "Tls",
    "Token",
    "TokenFile",
    "Transaction",
    "Unavailable",
    "Watch",
    "aio",
    "connect",
]
