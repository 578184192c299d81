export { proxyOrderRisks } from './risks.ts';
