"""A node with TLS, and the certificates and tokens for it."""

import base64
import json
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from cluster import KV, Kv, free_base_port
from processes import environment, run, until

ISSUER = "https://issuer.invalid"
AUDIENCE = "ringhold://local"


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class SecuredNode:
    """The user `ada` may read and write, and `bob` may only read."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.authority = directory / "ca.crt"
        self.port = free_base_port()
        self.address = f"127.0.0.1:{self.port}"
        self.password = ""

    def openssl(self, command: str) -> str:
        return run("openssl", *command.split(), cwd=self.directory)

    def certify(self, name: str, names: str = "") -> None:
        """Without names, it makes an authority."""
        signed = f"-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:false -addext subjectAltName={names}"
        key = f"-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout {name}.key"
        self.openssl(f"req -x509 {key} -subj /CN={name} -out {name}.crt {signed if names else ''}")

    def token(self, user: str) -> str:
        claims = {"iss": ISSUER, "aud": AUDIENCE, "sub": user, "exp": int(time.time()) + 3600}
        text = ".".join(base64url(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "1"}, claims))
        (self.directory / "claims").write_text(text)
        signature = self.openssl("dgst -sha256 -sign issuer.key -hex claims").split()[-1]
        return f"{text}.{base64url(bytes.fromhex(signature))}"

    def make_keys(self) -> None:
        self.certify("ca")
        self.certify("other-ca")
        self.certify("tls", "URI:ringhold://local/node,IP:127.0.0.1")
        self.certify("admin", "URI:ringhold://local/admin")
        self.certify("ada", "URI:ringhold://local/user/ada")
        self.openssl("genrsa -out issuer.key 2048")
        modulus = bytes.fromhex(self.openssl("rsa -in issuer.key -noout -modulus").removeprefix("Modulus="))
        key = {"kty": "RSA", "kid": "1", "n": base64url(modulus), "e": "AQAB"}
        issuer = {"issuer": ISSUER, "audience": AUDIENCE, "prefix": "", "keys": {"keys": [key]}}
        (self.directory / "issuers.json").write_text(json.dumps({"issuers": [issuer]}))

    def make_users(self) -> None:
        kv = Kv(
            RINGHOLD_ENDPOINTS=self.address,
            RINGHOLD_CACERT=self.authority,
            RINGHOLD_CERT=self.directory / "admin.crt",
            RINGHOLD_CERT_KEY=self.directory / "admin.key",
        )
        kv.once_ready("role grant writer read,write")
        kv("role grant reader read")
        kv("user set ada writer")
        kv("user set bob reader")
        self.password = kv("user password ada")

    @contextmanager
    def running(self) -> Iterator[None]:
        self.make_keys()
        ports = {f"{kind}_PORT": self.port + 100 * i for i, kind in enumerate(("GRPC", "RAFT", "HTTP", "MANAGEMENT"))}
        settings = {"HOST": "127.0.0.1", "DATA_DIR": self.directory / "data", "TLS_DIR": self.directory, **ports}
        env = environment({f"RINGHOLD_{name}": value for name, value in settings.items()})
        subprocess.run([KV.parent / "kv-server/init"], env=env, check=True)
        # `kv local` has no TLS.
        command = ["java", "@../../server.jvm", "-XX:AOTCache=server.aot", "-jar", "quarkus-run.jar"]
        with subprocess.Popen(command, cwd=KV.parent / "kv-server/target/quarkus-app", env=env) as node:
            try:
                until(lambda: node.poll() is not None or self.listens(), "the node listens")
                assert node.poll() is None, "the node did not start"
                self.make_users()
                yield
            finally:
                node.kill()

    def listens(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0
