"""Puts a key, gets it, and scans all keys that begin with "example/"."""

import os
import sys
from pathlib import Path

import grpc
from google.rpc.error_details_pb2 import ErrorInfo
from grpc_status import rpc_status

from ringhold.v1.kv_pb2 import GetRequest, PutRequest, ScanRequest
from ringhold.v1.kv_pb2_grpc import KvStub


def connect(address):
    """With RINGHOLD_CACERT it uses TLS, and logs in with the token in RINGHOLD_TOKEN_FILE."""
    if "RINGHOLD_CACERT" not in os.environ:
        return grpc.insecure_channel(address)
    token = Path(os.environ["RINGHOLD_TOKEN_FILE"])

    def log_in(_context, send):
        # Kubernetes renews the file, so read it for each call.
        send([("authorization", "Bearer " + token.read_text().strip())], None)

    tls = grpc.ssl_channel_credentials(Path(os.environ["RINGHOLD_CACERT"]).read_bytes())
    return grpc.secure_channel(address, grpc.composite_channel_credentials(tls, grpc.metadata_call_credentials(log_in)))


def main(address="127.0.0.1:7400", keyspace="default"):
    with connect(address) as channel:
        kv = KvStub(channel)
        put = kv.Put(PutRequest(keyspace=keyspace, key=b"example/python", value=b"hello"))
        print("put: version", put.version)

        got = kv.Get(GetRequest(keyspace=keyspace, key=b"example/python"))
        print("get:", got.entry.value.decode())

        # "0" is the character after "/".
        for page in kv.Scan(ScanRequest(keyspace=keyspace, start=b"example/", end=b"example0")):
            for entry in page.entries:
                print("scan:", entry.key.decode(), "=", entry.value.decode())


def describe(error):
    status = rpc_status.from_call(error)
    info = ErrorInfo()
    for detail in status.details if status else []:
        if detail.Unpack(info):
            return f"{info.reason}: {error.details()}"
    return f"{error.code().name}: {error.details()}"


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except grpc.RpcError as error:
        sys.exit(describe(error))
