from pathlib import Path

import pytest

import ringhold
from ringhold import Password, Tls, TokenFile
from ringhold._settings import Settings, settings


def set_variables(monkeypatch: pytest.MonkeyPatch, **variables: str) -> None:
    monkeypatch.setattr("os.environ", {f"RINGHOLD_{name}": value for name, value in variables.items()})


def test_variables_count_only_without_endpoints(monkeypatch: pytest.MonkeyPatch) -> None:
    set_variables(monkeypatch, ENDPOINTS="https://a:1, [::1]:2\r\n", CACERT="ca", TOKEN_FILE="token", USER=" ")
    assert settings(None, None, None) == Settings(["a:1", "[::1]:2"], Tls("ca"), TokenFile("token"))
    assert settings("b:3", None, None) == Settings(["b:3"], None, None)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_password_files_as_editors_save_them(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, encoding: str) -> None:
    (file := tmp_path / "password").write_text("süß\r\n", encoding)
    set_variables(monkeypatch, CACERT="ca", USER="ada", PASSWORD_FILE=str(file))
    found = settings(None, None, None)
    assert found.login == Password("ada", "süß")
    assert "süß" not in repr(found)


@pytest.mark.parametrize(("content", "cause"), [(b"s\xfc\xdf", "UTF-8"), (b"\n", "empty"), (b"a\nb", "one line")])
def test_a_bad_token_file_is_named(tmp_path: Path, content: bytes, cause: str) -> None:
    (file := tmp_path / "token").write_bytes(content)
    with pytest.raises(ValueError, match=f"token is .*{cause}"):
        TokenFile(file).header()


@pytest.mark.parametrize(
    ("variables", "cause"),
    [
        ({"TOKEN_FILE": "token"}, "a login needs tls"),
        ({"USER": "ada"}, "password of ada is missing"),
        ({"CERT": "cert"}, "set RINGHOLD_CACERT"),
        ({"CACERT": "missing.crt"}, "missing.crt cannot be read"),
        ({"CACERT": __file__}, "no certificate"),
        ({"ENDPOINTS": "host"}, "HOST:PORT"),
        ({"ENDPOINTS": "https://host:1"}, "asks for TLS"),
    ],
)
def test_wrong_settings_fail_at_once(monkeypatch: pytest.MonkeyPatch, variables: dict[str, str], cause: str) -> None:
    set_variables(monkeypatch, **variables)
    with pytest.raises(ValueError, match=cause):
        ringhold.connect()


@pytest.mark.parametrize("password", ["secret", "secret,secret", "secret secret"])
def test_a_password_in_an_endpoint_is_not_repeated(password: str) -> None:
    with pytest.raises(ValueError) as raised:
        settings(f"grpcs://ada:{password}@db:7400", None, None)
    assert "secret" not in str(raised.value)
