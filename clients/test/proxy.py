"""A gRPC proxy that loses answers. It works on bytes, so it shares no code with a client."""

import os
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from typing import Any

import grpc

from cluster import Cluster, free_base_port
from processes import PATIENCE_SECONDS

# The 16 bytes of RequestIdentity.client_id, between the tags of its fields 1 and 2.
CLIENT_ID = re.compile(rb"(?<=\x0a\x10).{16}(?=\x10)", re.DOTALL)


class Proxy(grpc.GenericRpcHandler):
    def __init__(self, cluster: Cluster) -> None:
        self.nodes = cluster.addresses
        self.address = f"127.0.0.1:{free_base_port()}"
        self.channel = grpc.insecure_channel(self.nodes[0])
        self.lose()

    def lose(self, *methods: str, text: str = "", new_identity: bool = False, then_refuse: bool = False) -> None:
        """Ends the next call of one of the methods, in place of its first answer that has the text."""
        self.methods = methods
        self.text = text.encode()
        self.new_identity = new_identity
        self.then_refuse = then_refuse
        self.lost = False

    def service(self, handler_call_details: grpc.HandlerCallDetails) -> grpc.RpcMethodHandler[Any, Any]:
        return grpc.unary_stream_rpc_method_handler(partial(self.forward, handler_call_details.method))

    def forward(self, path: str, request: bytes, context: grpc.ServicerContext) -> Iterator[bytes]:
        method = path.rpartition("/")[2]
        if method.endswith("Pipeline"):
            # As an older node does. Each request then comes under the name of its own method.
            context.abort(grpc.StatusCode.UNIMPLEMENTED, "the proxy takes no pipelines")
        if self.lost and method in self.methods:
            if self.then_refuse:
                context.abort(grpc.StatusCode.PERMISSION_DENIED, "the proxy refuses")
            if self.new_identity:
                request = CLIENT_ID.sub(lambda _: os.urandom(16), request)
        send: Any = self.channel.unary_stream(path)
        meant = [header for header in context.invocation_metadata() if header[0] == "ringhold-cluster-id"]
        call = send(request, metadata=meant, timeout=min(context.time_remaining(), PATIENCE_SECONDS))
        context.add_callback(call.cancel)
        try:
            for answer in call:
                if not self.lost and method in self.methods and self.text in answer:
                    self.lost = True
                    context.abort(grpc.StatusCode.UNAVAILABLE, "the proxy has lost the answer")
                yield self.hide_nodes(answer)
        except grpc.RpcError:
            context.set_trailing_metadata(call.trailing_metadata())
            context.abort(call.code(), call.details())

    def hide_nodes(self, answer: bytes) -> bytes:
        """Or a client that routes would pass the proxy by. All addresses are equally long."""
        for node in self.nodes:
            answer = answer.replace(node.encode(), self.address.encode())
        return answer

    @contextmanager
    def running(self) -> Iterator[None]:
        with ThreadPoolExecutor(16) as pool:
            server = grpc.server(pool, [self])
            server.add_insecure_port(self.address)
            server.start()
            try:
                yield
            finally:
                server.stop(None).wait()
                self.channel.close()
