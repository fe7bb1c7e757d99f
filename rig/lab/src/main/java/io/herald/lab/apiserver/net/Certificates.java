package io.herald.lab.apiserver.net;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** The server's certificate for one run, and the authority that issued it. */
public final class Certificates {
  private final Authority authority;
  private final Authority.Identity server;

  private Certificates(Authority authority, Authority.Identity server) {
    this.authority = authority;
    this.server = server;
  }

  /**
   * Creates the authority and the server certificate.
   *
   * @param names the host names and IP addresses that clients use
   */
  public static Certificates create(List<String> names) {
    var authority = Authority.create("herald-lab-ca");
    return new Certificates(authority, authority.issue("CN=kube-apiserver", names));
  }

  public String authorityPem() {
    return authority.pem();
  }

  public SSLContext serverContext() {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(
          "server",
          server.keys().getPrivate(),
          new char[0],
          new Certificate[] {server.certificate(), authority.certificate()});
      KeyManagerFactory managers =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      managers.init(store, new char[0]);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(managers.getKeyManagers(), null, new SecureRandom());
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("cannot set up TLS", e);
    }
  }
}
