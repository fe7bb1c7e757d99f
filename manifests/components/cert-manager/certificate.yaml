# Creates a certificate authority that is used only for this cluster's speakers, and issues the speakers' certificate.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: herald-self-signed
  namespace: herald-system
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: herald-authority
  namespace: herald-system
spec:
  isCA: true
  commonName: herald-authority
  secretName: herald-authority
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: herald-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: herald-authority
  namespace: herald-system
spec:
  ca:
    secretName: herald-authority
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: herald-speakers
  namespace: herald-system
spec:
  commonName: herald-speaker
  secretName: herald-speakers-issued
  usages: [digital signature, client auth, server auth]
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    # The key is kept when the certificate is renewed. "Always" works too: the speakers switch to each new key together.
    rotationPolicy: Never
  issuerRef:
    name: herald-authority
